"""Assignment of the rows of a roster file to staff groups, based on the team names in the file."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from journeysim.errors import suggest_name
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import RosterFile
from journeysim.language import join_with_commas, lazy_format
from journeysim.tables.column_names import normalise_name
from journeysim.tables.faults import DataFileError
from journeysim.tables.grids.roster_teams import match_team_groups
from journeysim.tables.plain_text import normalise_text


@dataclass(frozen=True)
class TeamAssignment:
    """The teams in a roster file that are included in, or excluded from, one staff group."""

    own: frozenset[str]  # teams that belong to the group
    excluded: frozenset[str]  # teams whose rows do not count for the group
    warnings: tuple[tuple[str, str], ...] = ()  # pairs of a problem and the teams that it concerns


def find_groups_sharing_roster(journey: Journey, roster: RosterFile) -> tuple[str, dict[str, RosterFile]]:
    """Find the staff groups that read their rosters from the same spreadsheet.

    Returns the name of the given roster's group, and the rosters of all groups that use its sheet.
    """
    rosters = {
        name: group.count for name, group in journey.staff.items() if isinstance(group.count, RosterFile)
    }
    group_name = next((name for name, other in rosters.items() if other is roster), "")
    return group_name, {
        name: other
        for name, other in rosters.items()
        if (other.file, other.sheet) == (roster.file, roster.sheet)
    }


def assign_teams(journey: Journey, roster: RosterFile, teams: Sequence[str]) -> TeamAssignment:
    """Decide which of the teams listed in a roster file belong to a staff group.

    The ``team`` key takes precedence. Without it, a team belongs to the group with the same or an equivalent
    name. A team that matches no group counts for this one, unless the file is shared and this group has its
    own team.

    Raises
    ------
    DataFileError
        If the ``team`` key names a team that is not in the file.
    """
    teams = list(dict.fromkeys(teams))
    if roster.team is not None:
        own = _match_teams(roster.team, teams)
        for name in roster.team:
            if not _match_teams([name], teams):
                hint = suggest_name(name, filter(None, teams)) or "add a column headed Team to the roster"
                raise DataFileError("team", "the roster has no such team", name, hint)
        return TeamAssignment(own, frozenset(teams) - own)
    named = [team for team in teams if team]
    if len(named) < 2:
        return TeamAssignment(frozenset(), frozenset())
    group_name, readers = find_groups_sharing_roster(journey, roster)
    groups_by_team = {
        team: [group for group, other in readers.items() if _match_teams(other.team or (), [team])]
        or match_team_groups(team, journey.staff)
        for team in named
    }
    own = frozenset(team for team in named if group_name in groups_by_team[team])
    unmatched = (
        [team for team in named if not groups_by_team[team]]
        if own or not all(groups_by_team.values())
        else named
    )
    excluded = {team for team in named if team not in own and team not in unmatched}
    warnings = [
        (
            lazy_format(
                "the rows of team {} belong to {}, so they are not counted here",
                team,
                groups_by_team[team][0],
            ),
            "",
        )
        for team in named
        if team in excluded and not readers.keys() & groups_by_team[team]
    ]
    if unmatched and own and len(readers) > 1:
        excluded |= set(unmatched)
        problem = lazy_format(
            "these teams match no staff group; to count their rows here, list all of this group's teams "
            "under team"
        )
        warnings.append((problem, join_with_commas(unmatched)))
    elif unmatched:
        problem = lazy_format(
            "the rows of these teams are all counted as {}; to select teams, list them under team", group_name
        )
        warnings.append((problem, join_with_commas(unmatched)))
    return TeamAssignment(own, frozenset(excluded), tuple(warnings))


def select_group_columns(journey: Journey, roster: RosterFile, headings: Sequence[str]) -> list[str]:
    """Return the columns of a staffing table whose headings match a given staff group.

    The result is empty if no heading matches.
    """
    if roster.team is not None:
        own = assign_teams(journey, roster, headings).own
        return [heading for heading in headings if heading in own]
    group_name, _ = find_groups_sharing_roster(journey, roster)
    return [heading for heading in headings if group_name in match_team_groups(heading, journey.staff)]


def split_name(text: str) -> frozenset[str]:
    """Return the set of lower-case words in a name, ignoring any note in brackets."""
    bare_name = re.sub(r"[(\uff08\[].*", "", normalise_text(text).casefold())
    return frozenset(re.findall(r"[^\W\d_]+", bare_name))


def _match_teams(names: Sequence[str], teams: Sequence[str]) -> frozenset[str]:
    wanted = set(map(normalise_name, names))
    return frozenset(team for team in teams if normalise_name(team) in wanted)
