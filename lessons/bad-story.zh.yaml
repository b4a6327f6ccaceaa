# yaml-language-server: $schema=../schemas/lesson.json

extends: bad-story.yaml
language: zh
lesson: 一句坏话
ask: 中午只开两个窗口。今晚，听到坏话的人会增加多少？
guesses:
  - 五个左右
  - 十五个左右
  - 五十个左右
  - 五百个左右
today:
  name: 中午开四个窗口
changed:
  name: 中午开两个窗口
names: {greeters: 大堂经理, machines: 智能柜员机, tellers: 柜员, advisers: 理财经理, vip_window: 贵宾窗口, form_check: 后台审核}
reveal: "多走了 {difference:gave_up} 位客户，多了 {difference:told_bad} 个人听到坏话。"
typical: "平常的一天，{median:told_bad:today} 个人听到坏话；中午只开两个窗口，{median:told_bad:changed} 个人。"
year_ask: 中午一直只开两个窗口。一年里，光是坏话会让我们少多少位客户？
year: "听一次坏话，几乎没有人走。{difference:told_bad} 人次听到，就少了大约 {difference:customers_end} 位客户。"
say:
  - 课上讲，一位不满意的客户会告诉八到十个人。小梅告诉了几个？
  - 听到的人，今天大多没有来过。现在他们怎么看我们？
