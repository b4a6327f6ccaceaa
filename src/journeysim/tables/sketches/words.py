"""The words by which a sketch's actors, channels and endings are recognised."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from itertools import pairwise


def _compile(words: str, chinese: str, ending: str = "") -> re.Pattern[str]:
    """Return a pattern of whole words, or of Chinese words, which have no spaces around them."""
    return re.compile(rf"(?:(?<![a-zà-ÿ])(?:{words})s?(?![a-zà-ÿ])|{chinese}){ending}", re.IGNORECASE)


_LAST_WORD = r"(?: ?[(（].*| ?\d+| [a-z])?$"
"""The end of an actor's name. Its last word says what it is: a system administrator is no system."""

PLACEHOLDER = re.compile(
    r"[(（\[]?(n[/.]?a|none|nil|nothing|not applicable|no action|[无無](动作|操作|行为)?"
    r"|暂无|没有|不适用|不涉及|[-–—－/／_.… ]*)[)）\].。]?((?<=.) ?[(（]\D*[)）])?",
    re.IGNORECASE,
)
"""What people write in a cell or box that they mean to be empty."""
NOBODY = _compile("(customer )?self([- ]service)?|nobody|no one|none|n/?a|nan|null", "(客户)?自助|无")
ONESELF = _compile("(the )?customer|me|i|myself", "客户|顾客|本人|自己|我")
CUSTOMER = _compile(
    "customer|client|citizen|patient|user|applicant|visitor|guest|passenger|student|caller|borrower|claimant"
    "|shopper|buyer|tenant|resident|policyholder|cliente|usu[aá]ri[oa]|paciente|utente|kunde|kundin|nutzer"
    "|antragsteller(in)?|bürgerin|patientin"
    "|benutzer|bürger|gast|usager|utilisateur|klant|klient|kund|клиент|пользователь|khách hàng|pelanggan",
    "客[户戶人]|[顾顧]客|用[户戶]|患者|病人|市民|群众|申请人|借款人|[旅乘游访]客|消费者|お客様|ユーザー?|고객|사용자",
    _LAST_WORD,
)
SOFTWARE = _compile(
    "([a-zà-ÿ]*(?<!eco))?system|software|tool|workflow|web ?site|site|web|app|portal|platform"
    "|(chat ?)?bot|api|crm|erp|sap|salesforce|database"
    "|db|back ?end|front ?end|gateway|engine|algorithm|ai|ivr|rpa|e-?mail|sms|browser|computer|online|automat"
    "(ic|ed|ion)|(online|mobile|internet) (banking|form)|(web|mail|app) server|sistema|système|aplicativo"
    "|(home|web ?)?page|notification|push|sitio|webseite|система|сайт",
    "系[统統]|[网網]站|官网|平台|程序|软件|网银|(手机|网上)银行|公众号|微信|短信|引擎|数据库|服务器|机器人|自动|システム|アプリ|시스템",
    _LAST_WORD,
)
TITLES = (
    "staff|employee|clerk|teller|cashier|agent|advis[eo]r|officer|manager|analyst|assistant|nurse|doctor"
    "|receptionist|technician|specialist|underwriter|operator|attendant|handler|supervisor|banker|greeter"
    "|consultant|representative|rep|associate|guard|host|hostess|waiter|waitress|chef|mechanic|midwife|concierge"
    "|pharmacist|physician|dentist|barista|admin"
)
CHINESE_TITLES = "员工|(?<![会成])[员員]|[师師岗]|经理|主管|医生|护士|客服|顾问|保安|行长"
JOB = _compile(
    f"{TITLES}|team|crew|reception|desk|department|(back|front)[- ]?office|front[- ]?stage|bank"
    "|branch|support|sales|compliance|customer (service|care)"
    "|atendente|berater(in)?|mitarbeiter(in)?|sachbearbeiter(in)?|conseiller",
    f"{CHINESE_TITLES}|部门?|柜台|[前后]台|团队|中心|银行|网点",
    _LAST_WORD,
)
LAYER = _compile("(front|back|on)[- ]?(office|stage)|staff|employee|bank", "[前后]台(员工)?|员工|银行")
"""A name that stands for any staff, and so gives way to a job that the text names."""
PERSON = re.compile(r"[a-z]{2}(er|or|ista?|ant|ian|eon|ee|man)s?$|^(Ma?c|D[ei]|L[ae])$|[人者长官工生]$")
"""The form of a word for a person, such as Engineer, or of the start of a surname, such as Mc."""
PRODUCT = re.compile(r"[a-z][A-Z]|\w\w\.(com|net|org|io|ai|app|gov|cn|de|uk)$")
"""The form of a product's name, such as DocuSign or gov.uk."""
ONLINE = _compile(
    "online|web|website|app|portal|internet|upload|e-?mail|sms|self[- ]service|automatic(ally)?"
    r"|(home|web)page|(?<=\w )(page|screen)|(?<!on )(?<!on-)site$|browser|dashboard|mobile|smartphone|digital"
    "|push|notification|message|^text$|newsletter|chatbot|whatsapp|wechat|social media|search engine|google"
    "|download|click|tap|log ?in|logs in|webseite|startseite",
    "线上|在线|网上|网站|官网|网银|手机银行|小程序|微信|短信|上传|自助|自动"
    "|[首网主]页|页面|页$|界面|手机端|公众号|邮件|推送|消息|下载|点击|登录",
)
ON_SCREEN = _compile(
    "^(enter|type|fill|select|choose|pick|add|submit|confirm|accept|view|see|read|browse|search(es)?|compare"
    "|pay|check ?out|sign up|register|create|set)",
    "^(输入|填写|选择|提交|确认|查看|浏览|搜索|支付|注册|设置)",
)
"""What customers go on to do by themselves once they are online."""
IN_PERSON = _compile(
    r"in[- ]person|face[- ]to[- ]face|hotline|call cent(er|re)"
    r"|^(call|phone|ring)s?(?= (the bank|us|to|support)|\n)"
    r"|(by|via|or|over the|\n(.*[,/;])?) ?(tele)?phone(?! (app|number))",
    "电话(?!号)|致电|热线|面谈|面签|当面|临柜",
)
"""What needs an employee, in a step's name followed by a line with its channel."""
ATTENDED = _compile("branch|counter|desk|(?<!back )office|in[- ]store", "网点|柜[台面]|窗口|门店|线下")
ALONE = _compile(
    "fills? (in|out)|read|browse|research(es)?|compare|discover|consider|(hear|think|learn)s? about"
    r"|go(es)? to|walk|drive|travel|park|sit|bring"
    r"|(take|get|pull|draw)s? (a )?(queue )?(ticket|number|token|seat)",
    "填[写单表]|阅读|浏览|前往|取号|排队取号|准备(材料|资料)|考虑",
)
"""What customers do without staff."""
ARRIVING = _compile(
    r"arriv(e|al|ed)|(walk|come)s?[- ]in(to)?|need|want|start(?=:|$)"
    r"|(enter|visit)s?(?=$| (the |a )?(bank|branch|store|shop|clinic|hospital"
    r"|restaurant|office|lobby)$)",
    r"(到[达店访来院]|抵达|来到|进[店门]|进入(?=网点|银行|大厅|门店))\w{0,3}$",
)
LEAVING = _compile(
    r"(leave|exit)(?!s? (a|feedback|review|interview|request)\b)|depart|go(es)? home", "离[开店场院]"
)
RESULT = re.compile(
    r"(\w\w[^\We]ed|\b(complete|done|sent|paid|ready|success(ful)?|end)|成功|完[成毕]|结束|办结)\W*$"
    r"|^end of\b|\b(process|journey|visit|case) ends$|^no |^(暂?无|没有)",
    re.IGNORECASE,
)
"""The end of a state's name, such as "Account opened"."""
STATE = _compile(r"(?<=\w )(received|complete|successful)$", "(?<![核查认])(成功|完[成毕])$")
"""The end of a name that is no work even in the middle of a journey, unlike "ID checked"."""
CLOSING = _compile(
    r"notif(y|ie|ied|ication)|inform(ed)?|archived?|(case|file|ticket) (closed|resolved)"
    "|closes? (the )?(case|file|ticket)|letter|notice|survey|feedback|goodbye"
    "|(record|log|file|update)s? (the )?(case|file|record|result|outcome|decision|visit|crm)",
    "通知|告知|归档|存档|结案|评价|回访|送别|(记录|登记)结果",
)
"""What is done at the end of a case, whether it was won or lost."""
AUTOMATIC = _compile("^(ai|automat(ic|ed|ically))|^auto(?=-)", "^自动(?!.*机)")
JOURNEY_TITLES = (
    _compile("journey|blueprint", "旅程|蓝图"),
    _compile("(customer|user|patient|client) (flow|process|experience)", "(客户|用户|办理|业务|服务)流程"),
)
"""The words that mark one of a page's diagrams as the journey, the surest first."""
CHANNEL = _compile(
    "online|web|website|app|portal|e-?mail|sms|phone|hotline|branch|store|office|post|chat|social media",
    "线上|线下|网站|官网|网银|手机银行|小程序|微信|短信|电话|网点|门店|后台",
)
BACK_OFFICE = _compile("back[- ]?(office|stage)|behind the scenes", "[后後][台臺]|幕后")
WAITING = _compile("^a?wait(ing)?(?![- ]list)|^delay(?! noti)", "^等(?![级额])")
QUEUEING = re.compile(
    r"\b((joins? (the |a )?)?queu(es?|e?ing)(?!.*(ticket|number))|((stand|get)s? )?in line"
    r"|wait(s|ing)?( (in|at|to be|room|area)\b.*| for .*\bturn)?$)"
    r"|\bon hold\b|^hold(s|ing)?( for .*| the line)?$|warteschl|^warten$"
    r"|排队(?!取号)|候诊|叫号|^等[候待](区|接[通听]|办理|人工)?$",
    re.IGNORECASE,
)
"""The name of a step that is only the wait for the next one, unlike a wait for a result."""
START = _compile("start|begin", "[开開]始|起点")
END = _compile("ende?|stop|finish(ed)?|done|exit|leave", "[结結]束|终点|完成|办结|离开")
LOSS = _compile(
    r"(declin|reject|refus|cancel|abandon|expir)\w*|denied|den(y|ie|ial)|fail(ed|ure)?"
    r"|gives? up|drops? (out|off)"
    r"|(?<!cash )(?<!money )(?<!funds )withdrawn|withdraws?(?=$| (the )?(application|claim|request|compl))"
    r"|(turn|sen[dt])\w* (\w+ ){0,2}(away|home|down)|walks? (away|out)$"
    r"|(come|call|return|tr[yi])\w* (back |again )?(later|tomorrow)"
    r"|another (day|bank|branch)|elsewhere|leaves? (without|angry|unserved|empty)|cannot|can't|unable|sorry"
    r"|unsuccessful|unavailable|no (sale|deal|service)|out of stock"
    r"|(ask|told|tell)\w* .*to (leave|return|come back)"
    r"|abgelehnt|ablehnung|abbruch|lost$"
    r"|not (approved|eligible|qualified|accepted|served|opened|possible|available)"
    r"|ineligible|(approv|eligib|qualif|accept|valid|pass|ok|verif|availab|sufficient|enough|complete|success"
    r"|in stock|ha(s|ve) (an? )?(id|appointment))(?![^?]*(needed|required))[^?]*\? no$",
    "拒|失败|放弃|取消|[不未]通过|驳回|否决|流失|终止|不予|无法|不能办|不符合|不合格|劝[离退返]"
    "|退[回件]|[改择][日天]|(?<!欢迎)(?<!欢迎下次)再来"
    "|(通过|合格|符合|批准|齐全|有效|成功).*否$",
)
SETBACK = _compile(
    r"(cancel|expir|fail|availab)\w*|lost|cannot|can't|unable|sorry|unsuccessful|unavailable"
    r"|out of stock|(?<!(approved|eligible|accepted)\? )no$",
    "失败|取消|无法|退[回件]|齐全|有效|成功",
)
"""The words of `LOSS` that a case can get over, unlike being declined or turned away."""
REMEDY = _compile(
    r"(re-?(submit|appl|tr[yi])|overr[iu]|overturn|escalat)\w*|correct|fix(es)?|a?mend|instead"
    "|manual(ly)? (review|check)|pays? (in |by |with )?cash|customer (returns|comes back)"
    "|(with|uses?|tries) (another|a different)",
    "补[正充齐交件]|重新|修改|改[用为]|人工[审复授]|换[一用卡]",
)
"""What gives a declined case another chance."""
_SUCCESS = _compile(
    r"(approved|opened|issued|granted|delivered|resolved|success(ful)?)$|^accept(ed)?$|disburs\w+|pays? out"
    r"|(open|issue|grant|approve|accept|sign|hands? over)s? (\w+ ){0,2}(account|card|loan|offer|contract)",
    "成功$|通过$|批准$|接受$|放款|[发开领]卡$|开户$|签约",
)
SERVED = _compile(
    r"(pay|sign|collect|deposit|confirm|book|serve|deliver|approv|accept|activat|solve)(e|e?d)?|paid|buy"
    "|completed?|grant|hands? over|receipt",
    "办[理结妥]|完成|领取|[存取付]款|支付|缴费|签[字署订]|确认|激活|发放",
)
"""What shows that customers got what they came for, but undoes no loss."""
HANDOVER = _compile("hands? over|dispense|deliver", "交付|发放")
"""Shared work that a case reaches only if its refusal has been overcome."""
NEGATION = _compile(
    r"no|not|none|nobody|never|\w+n['’]t|fully booked|sold out", "[无没未不]|(?<!是)否|[已约]满"
)
QUESTION = re.compile(r"[?？]| or |\b(if|whether)\b|是否|或", re.IGNORECASE)
_DEPARTURE = _compile(
    r"(leave|left|exit|depart)s?(?=\W*$|,| (with|without|and|after|happy|satisfied|angry)\b"
    r"| (the )?(bank|branch|store|shop|clinic|hospital|restaurant|office|building|premises)\b)"
    "|go(es)? (home|away)|hangs? up|walks? (out|away)",
    "离[开店场院行](?!柜|窗|家)|回家|挂[断机]",
)
_DISMISSAL = _compile(r"(turn|sen[dt])\w* (\w+ ){0,2}(away|home)", "劝[离退返]")
AFTERWARDS = _compile(
    "(after|once) (the )?(customer|client|patient|guest) (has )?(left|leave|gone)", r"离[开店]\w{0,2}后"
)
RETURNING = _compile("return|(come|go)e?s? back|revisit|(next|second) visit", "返回|回到|再次?[来到]|到店")
MEETING = _compile(
    r"^(collect|pick up|sign(?!s? off)|pay(?!s? out)|attend|visit)|meet(ing)?|greet|welcome|interview"
    r"|consultation|explain|serve|hands? (over|out)|(with|calls?|phones?) (the )?(customer|client|patient)",
    "领[取卡]|取[卡件]|签约|接待|交付|讲解",
)
"""Staff work for which the customer has to be there."""
AT_HOME = _compile("receive|get|read|hear|home|survey|feedback|rate", "收到|[在回]家|评价")


def is_success(text: str) -> bool:
    """Return whether a text says that a case is won, as "Card issued" does and "Letter issued" does not."""
    return bool(_SUCCESS.search(text)) and not any(kind.search(text) for kind in (LOSS, NEGATION, CLOSING))


def is_departure(name: str, subject: str) -> bool:
    """Return whether a step's name says that the customer goes away, or is sent away."""
    return bool(_DISMISSAL.search(name) or (_DEPARTURE.search(name) and not JOB.search(subject)))


def is_actor(text: str) -> bool:
    """Return whether a text names the customer, software or a job."""
    return bool(ONESELF.fullmatch(text)) or any(kind.search(text) for kind in (CUSTOMER, SOFTWARE, JOB))


def is_queueing(name: str) -> bool:
    """Return whether a step's name says that the customer queues, or waits for an employee."""
    return bool(QUEUEING.search(name) or (WAITING.search(name) and JOB.search(name)))


def join_actor_lines(lines: Sequence[str]) -> str:
    """Join the lines of a cell, with commas between actors but not within a name that is merely wrapped."""
    text = lines[0]
    for above, line in pairwise(lines):
        goes_on = line[0].islower() and not above[0].islower()
        is_other = ONESELF.fullmatch(line) or (is_actor(above) and not goes_on)
        text += f"{',' if is_other else ' '}{line}"
    return text


def list_actors(names: Iterable[str]) -> tuple[str, ...]:
    """Return the actors among some names. ``Customer & Clerk`` is two of them, but ``R&D team`` is one."""
    actors = list[str]()
    for name in filter(None, map(str.strip, names)):
        parts = re.split(r" ?[/+&] ?| and | or ", name)
        actors += parts if all(map(is_actor, parts)) or any(map(ONESELF.fullmatch, parts)) else [name]
    return tuple(filter(None, actors))
