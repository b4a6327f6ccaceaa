# yaml-language-server: $schema=../schemas/lesson.json

extends: greeting.yaml
language: zh
lesson: 进门的一声问候
ask: 大堂经理照样引导，但不再问候。不满意的客户会增加多少？
guesses:
  - 不会多
  - 多 5%
  - 多四分之一
  - 变成两倍
today:
  name: 有问候
changed:
  name: 没有问候
names: {greeters: 大堂经理, machines: 智能柜员机, tellers: 柜员, advisers: 理财经理, vip_window: 贵宾窗口, form_check: 后台审核}
reveal: "没有问候：不满意的人多了 {difference:unhappy} 位，多了四分之一。"
typical: "平常的一天，{median:unhappy:today} 人不满意；没有问候时，{median:unhappy:changed} 人。"
year_ask: 一整年没有问候：年底的客户会因此少多少？
year: "这样过一年，大约会少 {difference:customers_end} 位客户。"
say:
  - 两边的柜员做的事完全一样。
  - 进门时受到欢迎的人，更能体谅等候。
