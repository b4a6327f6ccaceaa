"""The roles that a column of a customer table can have, and the headings that suggest each one."""

from __future__ import annotations

from journeysim.language import gettext_noop

RATE_WORDS = r"\brates?\b|ratio|quote|share|percent|pct|%|率|比例|占比"
COUNT_WORDS = r"customers|accounts|clients|users|members|[户人]数"
PERCENT_WORDS = r"percent|pct|%|百分"
LEAVING_WORDS = (
    r"churn|attrit|closed|closure|\blost|\bleft|leav|exit|cancel"
    r"|kundig|abgang|verloren|流失|销户|注销|离网"
)
STAYING_WORDS = r"retain|retention|remain|surviv|active|留存|存量|保有|存续|剩余|在网|保留"
_JOINING_WORDS = r"join|open|sign ?up|acqui|onboard|regist|enrol|开户|入行|入网|注册|加入|开卡|获客"
_TIME_WORDS = r"month|year|quarter|week|\bdays?\b|period|monat|jahr|月|年|季|周|期"
_HOLDINGS = r"account|relationship|membership|subscription|service|stay"
_CUSTOMERS = r"(customer|client|user|member|account|subscriber)"

ROLES: dict[str, tuple[str, ...]] = {
    "id": (
        gettext_noop("customer id"),
        r"^(customer|cust|client|cif) ?(id|no|number|num|key|code|ref)$",
        r"^(customer|cust|client|member|user|cif|person) ?(id|no|number|num|key|code|ref)?$",
        r"客户 ?(号|编号|编码|代码|id)",
        r"^((account|policy)? ?holder|party|subscriber|kunden) ?(id|no|nr|number|nummer)?$|^客户$",
        r"^(id|(account|acct) ?(id|no|number)|账号|编号)$",
    ),
    "joined": (
        gettext_noop("date of joining"),
        _JOINING_WORDS,
        r"start|since|creat|begin|first|from|cohort|eintritt|建立|开始|起始|首次",
        r"effective|signed|inception|签约|签订|生效|起息|起期",
    ),
    "left": (
        gettext_noop("date of leaving"),
        rf"{LEAVING_WORDS}|clos|terminat|depart|delet|deactiv|austritt|关户|终止|离开|解约",
        r"\bend|\bto$|until|结束",
    ),
    "expires": (
        gettext_noop("end of the contract"),
        r"expir|matur|\bend|ende$|\bto$|until|到期|失效|届满|止期|结束",
    ),
    "last_seen": (gettext_noop("date of leaving"), r"\blast|最后|最近"),
    "as_of": (
        gettext_noop("end of observation"),
        r"snapshot|as (of|at)|extract|(report|data|export) date|observ|数据日期|统计日期|截[止至]",
    ),
    "churned": (gettext_noop("whether the customer left"), "churn", rf"{LEAVING_WORDS}|event|^(e|observed)$"),
    "active": (
        gettext_noop("whether the customer is still with the bank"),
        rf"(?<!in)({STAYING_WORDS})|censor|current|still|有效|在行",
    ),
    "status": (gettext_noop("whether the customer left"), "status|state|状态"),
    "entry": (
        gettext_noop("tenure when observation began"),
        r"entry|entered|truncat|at start|进入|起始|期初",
    ),
    "tenure": (
        gettext_noop("tenure"),
        r"^(?!.*(wait|call|等候)).*(tenure|duration|account age|seniority|在网|在行|[户账]龄)",
        rf"({_HOLDINGS}) length|length of ({_HOLDINGS})|time (with|as)\b",
        r"^(?!age\b|.*(inactiv|last|left|未|最近)).*(lifetime|months|years|quarters|weeks|days|dauer|时长|年限|[年月周天]数)",
        r"^((survival )?time|t)$",
    ),
    "count": (
        gettext_noop("number of customers"),
        rf"^((n|no|num|number)( of)? )?{_CUSTOMERS}s$(?<!accounts)|^({_CUSTOMERS} )?(count|cnt)$",
        r"^(n|freq|weight)$|^(客户|用户)?(人数|户数|数量?)$",
    ),
    "segment": (
        gettext_noop("segment"),
        r"segment|gruppe|客群|分群",
        r"(?<!age )group|tier|customer type|客户(类型|类别|等级|分层)",
    ),
    "branch": (gettext_noop("branch"), r"branch|filiale|网点|支行|机构"),
    "wait_min": (gettext_noop("mean wait"), r"^(?!.*(total|max)).*(wait|等候|等待|排队)"),
    "age": (
        gettext_noop("time since joining"),
        r"since|\bage\b|tenure|index|offset|elapsed|\bmob\b|龄|在网|在行|第",
        rf"{_TIME_WORDS}|^t$",
    ),
    "cohort": (
        gettext_noop("cohort"),
        r"cohort|vintage|批次|队列|同期群",
        rf"{_JOINING_WORDS}|first|start|首次",
    ),
    "size": (
        gettext_noop("size of the cohort"),
        r"size|initial|original|\bnew\b|total|规模|初始|新增|新客|开户.*数|总",
    ),
    "remaining": (
        gettext_noop("customers who remain"),
        STAYING_WORDS,
        rf"{_CUSTOMERS}s|risk|start|count|value|^n$|[户人]数",
    ),
    "period": (gettext_noop("period"), r"month|monat|月", rf"date|datum|时间|{_TIME_WORDS}"),
    "year": (gettext_noop("year"), r"^(year|jahr|年[份度]?)$"),
    "satisfied": (gettext_noop("share of satisfied customers"), r"satisf|csat|zufrieden|满意"),
    "nps": (gettext_noop("NPS"), r"nps|promoter|recommend|empfehl|推荐"),
    "closed": (
        gettext_noop("customers who left"),
        rf"^(?!.*({RATE_WORDS}))(?=.*(total|[总合])).*({LEAVING_WORDS})",
        rf"^(?!.*({RATE_WORDS})).*({LEAVING_WORDS}|\bevents)",
    ),
    "churn_rate": (gettext_noop("churn rate"), rf"^(?=.*({RATE_WORDS})).*({LEAVING_WORDS})", LEAVING_WORDS),
    "retention_rate": (gettext_noop("retention rate"), rf"retention|({STAYING_WORDS}).*({RATE_WORDS})"),
    "retained": (gettext_noop("customers who remain"), r"retained|留存"),
    "opened": (
        gettext_noop("new customers"),
        r"opened|new|joine[dr]|acquired|\badd(s|ed|itions)\b|gained|neu|zugang|新增|开户",
    ),
    "start": (
        gettext_noop("customers at the start"),
        r"start|begin|opening|\bbo[pmqy]\b|anfang|[月期年季周]初",
    ),
    "end": (gettext_noop("customers at the end"), r"\bend|ende?\b|closing|\beo[pmqy]\b|[月期年季周][末底]"),
    "total": (
        gettext_noop("customers"),
        rf"^(?!.*({LEAVING_WORDS})).*(total|active|existing|{_CUSTOMERS}s|kunden|存量|总数|[客用]户数)",
    ),
}
"""By role, its meaning and the patterns of its normalised headings, with the most telling first."""
