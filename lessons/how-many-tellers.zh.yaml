# yaml-language-server: $schema=../schemas/lesson.json

extends: how-many-tellers.yaml
language: zh
lesson: 需要几名柜员？
ask: 柜员从六名减到三名。不满意的客户会增加多少？
guesses:
  - 变成两倍
  - 变成五倍
  - 变成八倍
  - 变成十二倍
today:
  name: 6 名柜员
changed:
  name: 3 名柜员
names: {tellers: 柜员, counter: 柜台}
reveal: "不满意的人是原来的 {ratio:unhappy} 倍，平均多等 {difference:wait_mean_min} 分钟。"
typical: "平常的一天，六名柜员时 {median:unhappy:today} 人不满意，三名时 {median:unhappy:changed} 人。"
year_ask: 一整年只有三名柜员：年底的客户会比六名时少多少？
year: "一整年只有三名柜员，大约会少 {difference:customers_end} 位客户。"
say:
  - 两边来的是同样的客户。请看右边的队伍。
  - 三名柜员几乎一刻不停，可是客户来得比办得快。
  - "平常的一天，还有 {median:gave_up:changed} 人没轮到就走了。"
