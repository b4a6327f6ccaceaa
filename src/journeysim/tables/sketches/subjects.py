"""Who acts in a sentence such as "Teller counts the cash"."""

from __future__ import annotations

import re

from journeysim.tables.sketches import words

_VERB = (
    "(?:accept|add|advise|answer|appl[yi]|approve|arrange|ask|assess|assign|assist|book|bring|call|capture"
    "|check|choose|clean|close|collect|complete|conduct|confirm|contact|count|create|decide|decline|deliver"
    "|discuss|dispense|do|draw|enter|escort|evaluate|examine|explain|fetch|fill|find|fix|forward|gather"
    "|generate|get|give|go|greet|guide|hand|handle|help|inform|inspect|install|interview|issue|load|log|look"
    "|make|meet|notif[yi]|offer|open|order|pack|pay|perform|pick|prepare|prescribe|present|print|process"
    "|provide|read|receive|recommend|record|register|reject|repair|request|review|run|save|scan|schedule"
    "|search|seat|see|select|send|serve|set|show|sign|submit|take|tell|update|upload|validate|verif[yi]|view"
    "|value|visit|wait|welcome|write)"
)
COMMAND = re.compile(rf"{_VERB}(e?s)?\b(?![- ](in |out )?(\w+ed|complete|cent(er|re)|desk)\b)", re.IGNORECASE)
"""The start of "Check customer records", which has no subject, unlike "Order confirmed" or "Help desk"."""
_NO_VERB = re.compile(
    r"\w*(ss|us|is|ics|tions|ments|ings)|w?as|details|credentials|fees|options|services|hours|funds|accounts",
    re.IGNORECASE,
)
_NO_ACTOR = re.compile(
    r"\b(a|an|the|to|for|of|with|by|at|in|on|from|if|when|after|and|or|no|is)\b|\b(order|letter|transfer|offer"
    r"|number|paper|fee|reminder|error|timer|other|further|under|list|monitor|filter|trigger|e-?mail|sms)s?$",
    re.IGNORECASE,
)
_LEAD_IN = re.compile(r"^(?:[\W\d_]|step \d|the |an? |由)*", re.IGNORECASE)
_CHINESE_SUBJECT = re.compile(
    "(?!联系|等|通知|提交|登录|进入|打开|录入|选择|分配|呼叫|咨询(?![师员])|预约|前往|使用|通过|[找向到与和请在去转见])"
    "(?:(?:客户(?=经理|专员|服务)|(?!客户|用户|顾客|患者))[^\\W向到与和给在至的]{0,5}?"
    f"(?:柜员机|取号机|{words.CHINESE_TITLES}|系统|(?<![全内外局])部门?(?!分))(?:人员|专员|经理|主管)?"
    "|银行(?!卡|流水|账)|财务(?!报|状|规|分析)|前台|网点|客户|顾客|用户|患者|病人|申请人|借款人)"
    "(?!信息|资料|身份|需求|端|满意|回访|识别)"
)
_PARTNER = re.compile(
    rf"(?:^|\b(?:with|by|(?:talk|speak)s? to|(?:meet|see|ask|call|consult|pay|tell)s?) (?:an? |the )?)"
    rf"((?:(?!{_VERB}s? )[a-z]+ )??(?:{words.TITLES}))\b"
    rf"|(?:[与和向找见]|咨询|联系)(\w{{0,4}}?(?:{words.CHINESE_TITLES}))",
    re.IGNORECASE,
)
_MAX_SUBJECT_WORDS = 4


def find_subject(text: str) -> str:
    """Return the customer, job, machine or software with which a sentence begins, or an empty text."""
    text = _LEAD_IN.sub("", text)
    if chinese := _CHINESE_SUBJECT.match(text):
        return chinese[0]
    parts = re.findall(r"[\w'’&/-]+|\S", re.sub(r"(?i) (\w{3,}ly|then|also)\b| \(.*?\)", "", text))
    for count, verb in enumerate(parts[1 : _MAX_SUBJECT_WORDS + 1], 1):
        if _is_subject(subject := " ".join(parts[:count]), verb.lower().rpartition("-")[2]):
            return subject
    return ""


def _is_subject(name: str, verb: str) -> bool:
    """Return whether some words act. An unknown job, such as Valuer, needs a known verb."""
    if COMMAND.match(name) or _NO_ACTOR.search(name) or re.search(r"[^\w &/-]", name):
        return False
    if not (
        words.is_actor(name) or words.PRODUCT.search(name) or re.search(r"(?i)\b(kiosk|atm|machine)$", name)
    ):
        return bool(words.PERSON.search(name) and re.fullmatch(f"{_VERB}e?s", verb))
    is_plural = re.search(r"(?i)(s|staff|team|^i)$", name) and re.fullmatch(_VERB, verb)
    return bool(is_plural) or verb in (":", "will") or (verb.endswith("s") and not _NO_VERB.fullmatch(verb))


def find_partner(text: str) -> str:
    """Return the employee in "Meet an adviser" or "Manager approval", or an empty text."""
    found = _PARTNER.search(text)
    return found[1] or found[2] if found else ""
