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
JOB = _compile(
    "staff|team|crew|employee|clerk|teller|cashier|agent|advis[eo]r|officer|manager|analyst|assistant|nurse|doctor"
    "|receptionist|reception|desk|technician|specialist|underwriter|operator|attendant|handler|supervisor"
    "|department|back[- ]?office|bank|branch|support|sales|atendente"
    "|berater(in)?|mitarbeiter(in)?|sachbearbeiter(in)?|conseiller",
    "[员員师師岗部]|员工|经理|主管|医生|护士|客服|柜台|[前后]台|团队|中心|银行|网点",
    _LAST_WORD,
)
PERSON = re.compile(r"[a-z]{2}(er|or|ista?|ant|ian|eon|ee|man)s?$|^(Ma?c|D[ei]|L[ae])$|[人者长官工生]$")
"""The form of a word for a person, such as Engineer, or of the start of a surname, such as Mc."""
PRODUCT = re.compile(r"[a-z][A-Z]|\w\w\.(com|net|org|io|ai|app|gov|cn|de|uk)$")
"""The form of a product's name, such as DocuSign or gov.uk."""
ONLINE = _compile(
    "online|web|website|app|portal|internet|upload|e-?mail|sms|self[- ]service|automatic(ally)?"
    r"|(home|web)page|(?<=\w )(page|screen)|(?<!on )(?<!on-)site$|browser|dashboard|mobile|smartphone|digital"
    "|push|notification|message|^text$|newsletter|chatbot|whatsapp|wechat|social media|search engine|google"
    "|download|click|log ?in|logs in|webseite|startseite",
    "线上|在线|网上|网站|官网|网银|手机银行|小程序|微信|短信|上传|自助|自动"
    "|[首网主]页|页面|页$|界面|手机端|公众号|邮件|推送|消息|下载|点击|登录",
)
ON_SCREEN = _compile(
    "^(enter|type|fill|select|choose|pick|add|submit|confirm|accept|view|see|read|browse|search(es)?|compare"
    "|pay|check ?out|sign up|register|create|set)",
    "^(输入|填写|选择|提交|确认|查看|浏览|搜索|支付|注册|设置)",
)
"""What customers go on to do by themselves once they are online."""
CHANNEL = _compile(
    "online|web|website|app|portal|e-?mail|sms|phone|hotline|branch|store|office|post|chat|social media",
    "线上|线下|网站|官网|网银|手机银行|小程序|微信|短信|电话|网点|门店|后台",
)
BACK_OFFICE = _compile("back[- ]?(office|stage)|behind the scenes", "[后後][台臺]|幕后")
WAITING = _compile("^a?wait(ing)?|^delay", "^等")
QUEUEING = re.compile(
    r"\b(queu(e|e?ing)(?!.*(ticket|number))|in line"
    r"|wait(s|ing)?( (in|at|to be|room|area)\b.*| for .*\bturn)?$)"
    r"|\bon hold\b|^hold(s|ing)?( for .*| the line)?$|warteschl|^warten$"
    r"|排队(?!取号)|候诊|叫号|^等[候待](区|接[通听]|办理|人工)?$",
    re.IGNORECASE,
)
"""The name of a step that is only the wait for the next one, unlike a wait for a result."""
START = _compile("start|begin", "[开開]始|起点")
END = _compile("ende?|stop|finish(ed)?|done|exit|leave", "[结結]束|终点|完成|办结|离开")
LOSS = _compile(
    r"(declin|reject|refus|cancel|abandon|withdr|expir)\w*|denied|deny|fail(ed|ure)?|gives? up|drops? out"
    r"|abgelehnt|ablehnung|abbruch|lost$|not (approved|eligible)|ineligible"
    r"|(approv|eligib|qualif|accept|valid|pass|ok)\w*\? no$",
    "拒|失败|放弃|取消|[不未]通过|驳回|否决|流失|终止|(通过|合格|符合|批准).*否$",
)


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
