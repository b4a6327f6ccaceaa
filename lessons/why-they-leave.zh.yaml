# yaml-language-server: $schema=../schemas/lesson.json

extends: why-they-leave.yaml
language: zh
lesson: 客户为什么离开
ask: 每位员工都抬头招呼客户。不满意的人还剩多少？
guesses:
  - 一个不剩
  - 剩四分之一
  - 剩一大半
  - 一个没少
today:
  name: 现在这样
changed:
  name: 人人抬头招呼
names: {greeters: 大堂经理, machines: 智能柜员机, tellers: 柜员, advisers: 理财经理, vip_window: 贵宾窗口, form_check: 后台审核}
reveal: "不满意的少了 {difference:unhappy} 位。其他人，另有原因。"
typical: "平常的一天，{median:unhappy:today} 人不满意；人人抬头招呼，还有 {median:unhappy:changed} 人。"
year_ask: 课上讲，一百位离开的客户，有 68 位是因为服务冷淡。按我们的模型，是几位？
year: "按模型的假设，因冷淡离开的有 {of_100:indifferent_staff} 位，因等候离开的有 {of_100:waiting} 位。"
say:
  - 68 这个数，找不到研究依据。模型的比例也只是假设。
  - 课上讲的六个原因里，没有等候。
  - 问问自己的客户为什么离开，就有了自己的数字。
