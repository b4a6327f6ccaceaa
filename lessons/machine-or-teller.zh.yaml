# yaml-language-server: $schema=../schemas/lesson.json

extends: machine-or-teller.yaml
language: zh
lesson: 添智能柜员机还是添柜员
ask: 网点可以添一台智能柜员机，或者添一位柜员。哪一种，中途离开的人更少？
guesses:
  - 添智能柜员机
  - 添柜员
  - 没有区别
today:
  name: 添一台智能柜员机
changed:
  name: 添一位柜员
names: {greeters: 大堂经理, machines: 智能柜员机, tellers: 柜员, advisers: 理财经理, vip_window: 贵宾窗口, form_check: 后台审核}
reveal: "添一位柜员，比添一台智能柜员机少走 {difference:gave_up} 人。"
typical: "平常的一天，添了智能柜员机，{median:gave_up:today} 人中途离开；添了柜员，{median:gave_up:changed} 人。"
year_ask: 一年以后，添柜员比添智能柜员机多留住多少位客户？
year: "一年下来，添一位柜员比添一台智能柜员机多留住大约 {difference:customers_end} 位客户。"
say:
  - 刚才有人排队等智能柜员机吗？再看一遍。
  - 先看客户在哪里等，再决定添什么。
