# Written by journeysim 0.10.0, RESULTS 26
scenario: What if
start_date: "2027-01-04"
days: 1
replications: 2
seed: 1
target_wait: 10 min
baseline: Today
options:
  Today: {}
behaviour:
  behaviour: Rules of thumb
  description: The numbers that bank service training teaches. Popular rather than measured.
  waiting:
    overestimation: 1.2
    conditions:
      occupied: 0.8
      seated: 0.9
      informed: 0.9
      explained: 0.9
      fair: 0.95
      comfortable: 0.9
      alone: 1.1
      anxious: 1.2
    acceptable:
      median: 15 min
      sigma: 0.4
    unnoticed: 1 min
    own_work_free: 5 min
    own_work: 0.5
    power: 0.88
    loss_aversion: 2.25
    given_up: -0.6
  encounters:
    attentive:
      low: 0.6
      high: 1.0
    indifferent:
      low: 0.05
      high: 0.6
    attentive_share: 0.8
    machine: 0.7
    failed: -0.8
    forgiven_at_once: 0.7
    forgiven_later: 0.5
    nobody: 0.064
    linear:
      best: 0.7
      worst: -0.8
    attractive:
      best: 0.5
      worst: 0.0
    must_be:
      best: 0.5
      worst: -0.9
  effort:
    contact: 0.07
    handover: 0.02
    failure: 0.05
    most: 0.5
  visits:
    peak: 0.4
    end: 0.3
    mean: 0.3
    bad_weight: 2.25
    moment_of_truth: 1.5
    disposition_sd: 0.2
    mood_sd: 0.15
  satisfaction:
    first_visit: 0.6
    later_visit: 0.3
    downwards: 1.5
  ladder:
    enthusiast: 0.6
    active: 0.3
    stable: 0.0
    indifferent: -0.3
    freezing_gaps: 2.0
  word_of_mouth:
    good_above: 0.2
    bad_below: -0.2
    probability: 0.25
    intensity: 0.0
    told_bad: 9.0
    told_good: 4.5
    dispersion: 0.6
    relay: 0.1
  hearing:
    strong: 0.12
    weak: 0.04
    fading: 0.05
  complaints:
    grumble: 0.87
    complain: 0.1
    media: 0.03
    media_reach: 40
    recovery: unresolved
    harm_left:
      none: 1.0
      unresolved: 0.73
      slow: 0.31
      fast: 0.07
    learning_rate: 0.0005
    lessons_most: 0.05
  churn:
    annual_rate: unknown
    for_service: unknown
    died: 0.0016
    moved: 0.0049
    other_relationships: 0.0068
    rival: 0.0122
    product: 0.9
    indifferent_staff: 0.86
    waiting: 0.4
    reputation: 0.3
    usual_heard: 0.118
    satisfaction_effect: 0.8
    usual_satisfied: 0.15
    price_elasticity: 1.7
    inconvenience_effect: 1.2
    contagion: 0.8
    contagion_strong: 1.0
    contagion_months: 1.0
    newcomer_months: 12
    newcomer: 2.0
    heterogeneity: unknown
    pull: 0.5
    pull_if_satisfied: 2.0
  choosing:
    by_reputation: 0.5
    by_size: 0.3
    by_convenience: 0.2
    reputation: 6.0
    price: 1.5
    another_time: 0.8
  money:
    acquisition_cost_ratio: 6.0
    retention_share: 0.05
    served_share: 0.2
    discount_rate: 0.1
  survey:
    satisfied: unknown
    promoter_score: unknown
  parameter_sampling:
    leaving:
      churn.annual_rate: "0.03 to 0.2"
    for_service:
      churn.for_service: "0.18 to 0.7"
    waiting:
      churn.waiting: "0.4 to 1.3"
    margin:
      map.margin_per_year: "0.3 to 1.5"
    acquisition:
      money.acquisition_cost_ratio: "2 to 20"
    served:
      money.served_share: "0 to 0.4"
    memory:
      satisfaction.later_visit: "0.15 to 0.5"
    perception:
      waiting.overestimation: "1 to 1.5"
    word_of_mouth:
      churn.reputation: "0 to 0.6"
      word_of_mouth.probability: "0.1 to 0.5"
      hearing.strong: "0.05 to 0.25"
      hearing.weak: "0.02 to 0.08"
      churn.contagion: "0 to 0.8"
      market.word_of_mouth.threshold.retold: "0.02 to 0.1"
      market.word_of_mouth.reviews.posted: "0.003 to 0.03"
      market.word_of_mouth.reviews.half_life_months: "18 to 6"
      market.word_of_mouth.reviews.per_star: "0 to 0.5"
    nobody:
      encounters.nobody: "0 to 0.32"
    satisfaction:
      churn.satisfaction_effect: "0 to 1.6"
    recovery:
      complaints.complain: "0.15 to 0.04"
      complaints.media: "0.0075 to 0.0004"
      complaints.grumble: "0.8425 to 0.9596"
      complaints.harm_left.fast: "0.07 to 0.5"
      complaints.harm_left.slow: "0.31 to 0.8"
      complaints.harm_left.unresolved: "0.73 to 0.8"
    arrivals:
      map.arrivals: "0.9 to 1.1"
    service:
      map.service: "0.9 to 1.1"
    offer:
      churn.price_elasticity: "0.7 to 4"
      choosing.price: "0.5 to 3"
      churn.inconvenience_effect: "0.4 to 1.4"
journey:
  journey: City branch
  description: "A retail branch with a greeter, cash machines, tellers, a supervisor, advisers, appointments, a VIP window and a complaint room."
  currency: CNY
  assumed:
  - margin_per_year
  - arrivals
  - service
  hours:
    open: 09:00
    close: '17:00'
    at_close: serve
  segments:
    regular:
      share: 0.9
      priority: 2
      patience:
        lognormal:
          median: 19.4 min
          sigma: 0.4
      acceptable_wait:
        lognormal:
          median: 15 min
          sigma: 0.4
      margin_per_year: 900
    vip:
      share: 0.1
      priority: 1
      acceptable_wait:
        lognormal:
          median: 5 min
          sigma: 0.4
      margin_per_year: 9000
      encounter_weight: 1.5
  needs:
    cash:
      share:
        regular: 0.692
        vip: 0.395
      start: welcome
    advice:
      share:
        regular: 0.296
        vip: 0.593
      start: welcome
    booked_advice:
      share: 0
      start: welcome
    complaint:
      share: 0.012
      start: welcome
  arrivals:
    per_hour:
      09:00: 37.1
      '10:00': 32.2
      '11:00': 41.6
      '12:00': 46.2
      '13:00': 45.6
      '14:00': 42.2
      '15:00': 37.9
      '16:00': 18.1
    day_of_week:
      sat: 0
      sun: 0
    appointments:
      file: files/city-appointments.csv
      time: slot
      segment: segment
      need: need
      lateness:
        normal:
          mean: "-20 min"
          sd: 15 min
      no_show: 0.045
  staff:
    greeters:
      count: 1
      serves:
      - door
      cost_per_hour: 40
      attentive_share: 0.8
    machines:
      count: 3
      serves:
      - kiosk_line
      kind: machine
      cost_per_hour: 12
    tellers:
      shifts:
        full day:
          people: 4
          'on': mon-fri
          hours: "09:00-17:00"
          break: 30 min
          between: "12:00-14:00"
        lunch help:
          people: 1
          'on': mon-fri
          hours: "12:00-14:00"
      serves:
      - vip_line
      - counter_line
      cost_per_hour: 60
      attentive_share: 0.8
    supervisor:
      count: 1
      serves:
      - approval_line
      cost_per_hour: 80
    advisers:
      shifts:
        full day:
          people: 2
          'on': mon-fri
          hours: "09:00-17:00"
          break: 30 min
          between: "12:30-13:30"
        manager:
          people: 1
          'on': mon-fri
          hours: "12:30-13:30"
      serves:
      - complaint_line
      - booked_line
      - adviser_line
      - vip_adviser_line
      cost_per_hour: 90
      attentive_share: 0.9
    vip_window:
      shifts:
        full day:
          people: 1
          'on': mon-fri
          hours: "09:00-17:00"
          break: 30 min
          between: "12:00-12:30"
        manager:
          people: 1
          'on': mon-fri
          hours: "12:00-12:30"
      serves:
      - vip_adviser_line
      - adviser_line
      cost_per_hour: 90
      attentive_share: 0.9
  queues:
    door: {}
    kiosk_line: {}
    counter_line:
      waiting_conditions:
      - seated
      - informed
    vip_line:
      waiting_conditions:
      - seated
      - informed
    adviser_line:
      waiting_conditions:
      - seated
      - explained
    vip_adviser_line:
      waiting_conditions:
      - seated
      - explained
      - comfortable
    booked_line:
      waiting_conditions:
      - seated
      - informed
      - comfortable
    approval_line:
      patience: none
      waiting_conditions:
      - explained
    complaint_line:
      waiting_conditions:
      - seated
      - alone
      - anxious
  touchpoints:
    welcome:
      stage: Arrive
      action: Tells the greeter what they need
      queue: door
      service_time:
        exponential:
          mean: 0.5 min
      kano: attractive
      blame: staff
      moment_of_truth: true
      next:
      - to: complaint_room
        when:
          need: complaint
      - to: appointment
        when:
          need: booked_advice
      - to: vip_counter
        when:
          segment: vip
      - name: cash
        to:
          kiosk: 0.6
          counter: 0.4
        when:
          need: cash
      - to: counter
    kiosk:
      stage: Transact
      action: Uses a cash machine
      channel: self-service
      queue: kiosk_line
      service_time:
        gamma:
          mean: 3 min
          cv: 0.7
      failure_rate: 0.08
      if_failed: counter
      kano: must_be
      blame: product
    counter:
      stage: Transact
      action: Takes a ticket and sees a teller
      channel: counter
      queue: counter_line
      service_time:
        by_need:
          cash:
            gamma:
              mean: 5 min
              cv: 0.7
          other:
            gamma:
              mean: 9 min
              cv: 0.7
      blame: staff
      moment_of_truth: true
      next:
      - name: cash_approval
        to: approval
        when:
          need: cash
        probability: 0.15
        keep_server: true
      - name: account_approval
        to: approval
        when:
          need: advice
        probability: 0.4
        keep_server: true
      - to: adviser
        when:
          need: advice
        probability: 0.5
      - to: leave
    vip_counter:
      stage: Transact
      action: Is called first to a teller
      channel: counter
      queue: vip_line
      service_time:
        by_need:
          cash:
            gamma:
              mean: 5 min
              cv: 0.7
          other:
            gamma:
              mean: 9 min
              cv: 0.7
      blame: staff
      moment_of_truth: true
      next:
      - name: cash_approval
        to: approval
        when:
          need: cash
        probability: 0.15
        keep_server: true
      - name: account_approval
        to: approval
        when:
          need: advice
        probability: 0.4
        keep_server: true
      - to: vip_adviser
        when:
          need: advice
        probability: 0.5
      - to: leave
    approval:
      stage: Transact
      action: Waits for the supervisor to sign
      lane: back
      queue: approval_line
      service_time:
        gamma:
          mean: 2.5 min
          cv: 0.5
      kano: must_be
      blame: product
      next:
      - to: vip_adviser
        when:
          segment: vip
          need: advice
        probability: 0.5
      - to: adviser
        when:
          need: advice
        probability: 0.5
      - to: leave
    adviser:
      stage: Advise
      action: Talks to an adviser
      channel: desk
      queue: adviser_line
      service_time:
        gamma:
          mean: 12 min
          cv: 0.7
      blame: product
      moment_of_truth: true
      next: form_check
    vip_adviser:
      stage: Advise
      action: Talks to the VIP adviser
      channel: desk
      queue: vip_adviser_line
      service_time:
        gamma:
          mean: 12 min
          cv: 0.7
      blame: product
      moment_of_truth: true
      next: form_check
    appointment:
      stage: Advise
      action: Meets the adviser as booked
      channel: desk
      queue: booked_line
      service_time:
        gamma:
          mean: 30 min
          cv: 0.4
      blame: product
      moment_of_truth: true
      next: form_check
    complaint_room:
      stage: Complain
      action: Explains what went wrong
      channel: desk
      queue: complaint_line
      service_time:
        gamma:
          mean: 15 min
          cv: 0.6
      kano: must_be
      blame: staff
      moment_of_truth: true
    form_check:
      stage: Leave
      action: Waits while the form is checked
      lane: back
      service_time:
        lognormal:
          mean: 3 min
          cv: 0.5
      kano: must_be
      blame: product
  labels:
    zh:
      description: "一家零售网点，设有大堂经理、自助设备、柜员、授权主管、理财经理（可预约）、贵宾窗口和投诉接待室。"
      names:
        City branch: 市区网点
        regular: 普通客户
        vip: 贵宾客户
        cash: 现金和转账
        advice: 理财咨询
        booked_advice: 预约咨询
        complaint: 投诉
        greeters: 大堂经理
        machines: 自助设备
        tellers: 柜员
        supervisor: 授权主管
        advisers: 理财经理
        vip_window: 贵宾窗口
        full day: 全天班
        lunch help: 午间支援
        manager: 网点负责人顶班
        door: 门口
        kiosk_line: 自助设备队
        counter_line: 柜台队
        vip_line: 贵宾柜台队
        adviser_line: 理财队
        vip_adviser_line: 贵宾理财队
        booked_line: 预约队
        approval_line: 授权队
        complaint_line: 投诉队
        Arrive: 到店
        Transact: 办理
        Advise: 咨询
        Complain: 投诉处理
        Leave: 离店
        self-service: 自助
        counter: 柜台
        desk: 面谈
        welcome: 迎宾分流
        kiosk: 自助办理
        vip_counter: 贵宾柜台
        approval: 主管授权
        adviser: 理财洽谈
        vip_adviser: 贵宾理财
        appointment: 预约面谈
        complaint_room: 投诉接待
        form_check: 后台审核
      actions:
        welcome: 向大堂经理说明来意
        kiosk: 在自助设备上办理
        counter: 取号后到柜台办理
        vip_counter: "优先叫号，到柜台办理"
        approval: 在窗口等候主管授权
        adviser: 与理财经理面谈
        vip_adviser: 与贵宾理财经理面谈
        appointment: 按预约与理财经理面谈
        complaint_room: 说明遇到的问题
        form_check: 等候总行审核单据
