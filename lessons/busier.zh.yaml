# yaml-language-server: $schema=../schemas/lesson.json

extends: busier.yaml
language: zh
lesson: 忙到九成
ask: 客户多了三成，人手不变。中途离开的人会增加多少？
guesses:
  - 多三成
  - 多六成
  - 变成两倍
  - 超过三倍
today:
  name: 今天
changed:
  name: 忙碌的网点
names: {greeters: 大堂经理, machines: 智能柜员机, tellers: 柜员, advisers: 理财经理, vip_window: 贵宾窗口, form_check: 后台审核}
reveal: "客户多了三成，中途离开的人是原来的 {ratio:gave_up} 倍。"
typical: "平常一天，{median:gave_up:today} 人中途离开；客户多三成时，{median:gave_up:changed} 人。"
year_ask: 这样忙一整年：年底的客户会因此少多少？
year: "这样过一年，大约会少 {difference:customers_end} 位客户。"
say:
  - "最忙的岗位，原来有 {median:busy:today} 的时间在忙，现在是 {median:busy:changed}。"
  - 客户不是一个接一个来的，而是一拨一拨来的。
  - 没人来的那一分钟就过去了：服务不能提前存起来。
