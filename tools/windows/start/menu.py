"""The text menu that opens when a user double-clicks Start, intended for users new to the terminal.

Each menu item runs a journeysim command that can also be typed directly.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from datetime import date, timedelta
from pathlib import Path

from journeysim.language import detect_system_language

ZH = (os.environ.get("JOURNEYSIM_LANG") or detect_system_language()) == "zh"
TABLE_SUFFIXES = (".xlsx", ".xls", ".xlsb", ".et", ".ods", ".csv", ".tsv", ".txt", ".parquet")
CHOICES = (
    """
  客户旅程推演（journeysim）：网点换一种做法，客户会经历什么？

    1  先看一个例子（约一分钟）
    2  我的网点：回答三个问题
    3  我的记录：叫号机导出的文件
    4  下周排班表
    5  培训小游戏和课件
    6  打开我的文件夹
    7  自己输入命令
    8  拖动滑块，看谁会流失
    0  关闭

  也可以把旅程图（.yaml）或叫号机导出的文件拖进这个窗口。

  输入数字或文件，按回车："""
    if ZH
    else """
  journeysim: how would a change at your branch affect your customers?

    1  Run an example (takes about a minute)
    2  Set up my branch by answering three questions
    3  Set up my branch from a ticket machine export
    4  Plan next week's roster
    5  Training: a game and classroom lessons
    6  Open the folder with my files
    7  Type commands
    8  Move a slider and see who leaves
    0  Close

  You can also drag a map (.yaml) or a ticket machine export into this window.

  Type a number or drag in a file, then press Enter: """
)
WEEK_SUFFIX = re.compile(r"-\d{4}-\d\d-\d\d$")
"""Date suffix in the file name of a map that holds one week's roster."""
DRAG_PROMPT = (
    "  把文件拖进这个窗口，按回车：" if ZH else "  Drag the file into this window, then press Enter: "
)
EXPLORE_PROMPT = (
    "  把旅程图（.yaml）拖进这个窗口，或直接按回车看示例网点："
    if ZH
    else "  Drag a map (.yaml) into this window, or just press Enter for the example branch: "
)
UNKNOWN_CHOICE_MESSAGE = (
    "  既不是上面的数字，也不是文件：" if ZH else "  That is not a menu number or an existing file: "
)
NO_MAP_MESSAGE = "  还没有网点：请先选 2 或 3。" if ZH else "  You have no branch yet. Choose 2 or 3 first."
EDIT_HINT = (
    "\n  想试别的数字：用记事本修改下面的文件，保存后把它拖进这个窗口：\n    "
    if ZH
    else "\n  To try other values, edit this file in Notepad, save it,\n  and drag it into this window:\n    "
)
SHORT_PROMPT = (
    "\n  输入数字或文件（直接按回车：列出可以做的事）："
    if ZH
    else "\n  Enter a number or a file (or just press Enter for the menu): "
)


def run_journeysim(*words: object) -> bool:
    """Run a journeysim command and return whether it succeeded."""
    command = [sys.executable, "-m", "journeysim", *map(str, words)]
    return subprocess.run(command, check=False).returncode == 0


def show_answer(question: Path, to_change: Path) -> None:
    """Run a scenario or map, open its report, and tell the user which file to edit."""
    if run_journeysim("run", question, "--report", "--resume"):
        open_file(max(Path().glob("runs/*/report.html"), key=lambda path: path.stat().st_mtime))
        print(f"{EDIT_HINT}{to_change.resolve()}")


def open_file(path: Path) -> None:
    """Open a file in its default Windows application."""
    with contextlib.suppress(OSError):  # no application is associated with the file
        os.startfile(path.resolve())  # type: ignore[attr-defined,unused-ignore]


def run_example() -> None:
    """Copy an example into the user's folder so that it can be edited, and run it."""
    name = "yanglaojin" if ZH else "vip-window"
    question = Path(name, "scenarios", f"{name}.yaml")
    if question.exists() or run_journeysim("new", "--example", name, name):
        show_answer(question, question)


def create_branch() -> None:
    """Create a branch from the user's answers to three questions, and run its first scenario."""
    folder = find_unused_path(Path("我的网点" if ZH else "my-branch"))
    if run_journeysim("new", folder, "--lang", "zh" if ZH else "en"):
        show_answer(folder / "what-if.yaml", folder / "branch.yaml")


def ask_for_records() -> None:
    """Prompt for a ticket machine export and process it."""
    process_file(input(DRAG_PROMPT))


def process_file(name: str) -> None:
    """Run a map or scenario file, or fit a map to a file of records and run that map."""
    file = Path(name.strip().strip('"'))
    if not file.is_file():
        print(f"{UNKNOWN_CHOICE_MESSAGE}{name}")
    elif file.suffix.lower() not in TABLE_SUFFIXES:
        show_answer(file, file)
    else:
        made = find_unused_path(Path(f"{file.stem}.yaml"))
        if run_journeysim("fit", file, "-o", made):
            show_answer(made, made)


def plan_next_week() -> None:
    """Plan next week's roster for the most recently edited map, and open the printable page."""
    files = (
        path
        for path in Path().glob("**/*.yaml")
        if "runs" not in path.parts and not WEEK_SUFFIX.search(path.stem)
    )
    maps = [path for path in files if "\nstaff:" in path.read_text(encoding="utf-8", errors="replace")]
    if not maps:
        print(NO_MAP_MESSAGE)
        return
    branch = max(maps, key=lambda path: path.stat().st_mtime)
    monday = date.today() + timedelta(7 - date.today().weekday())  # noqa: DTZ011 - as the calendar on the wall
    # Plan in a copy, so that the original map is not changed.
    plan = branch.with_name(f"{branch.stem}-{monday}.yaml")
    shutil.copy(branch, plan)
    page = plan.with_suffix(".html")
    planned = run_journeysim("roster", plan, "--week", monday, "--write")
    if planned and run_journeysim("draw", plan, "--week", monday, "-o", page):
        open_file(page)


def open_sliders() -> None:
    """Open the what-if page for a map that the user drags in, or for the example branch."""
    name = input(EXPLORE_PROMPT).strip().strip('"')
    run_journeysim("explore", *([name] if name else []), "--lang", "zh" if ZH else "en")


def find_unused_path(path: Path) -> Path:
    """Return ``path``, with a number appended to its name if the path already exists."""
    numbered = (path.with_name(f"{path.stem}-{number}{path.suffix}") for number in range(2, 1000))
    return path if not path.exists() else next(other for other in numbered if not other.exists())


def open_command_window() -> None:
    """Open a command prompt with ``journeysim`` on the PATH."""
    place = Path(__file__).resolve().parents[1]
    paths = {**os.environ, "PATH": f"{place};{os.environ['PATH']}"}
    subprocess.run(["cmd", "/k", "journeysim --help"], env=paths, check=False)


def find_documents_folder() -> Path:
    """Return the user's Documents folder, which can be on another drive or in cloud storage."""
    buffer = ctypes.create_unicode_buffer(260)
    ctypes.windll.shell32.SHGetFolderPathW(None, 5, None, 0, buffer)  # type: ignore[attr-defined,unused-ignore]
    return Path(buffer.value or Path.home())


def main() -> None:
    """Process any files that were dropped on Start, then show the menu until the user closes it."""
    dropped = [str(Path(word).resolve()) for word in sys.argv[1:]]
    folder = find_documents_folder() / "journeysim"
    folder.mkdir(parents=True, exist_ok=True)
    os.chdir(folder)
    for file in dropped:
        process_file(file)
    choices: dict[str, Callable[[], object]] = {
        "1": run_example,
        "2": create_branch,
        "3": ask_for_records,
        "4": plan_next_week,
        "5": lambda: run_journeysim("teach", "--lang", "zh" if ZH else "en"),
        "6": lambda: subprocess.run(["explorer", str(folder)], check=False),
        "7": open_command_window,
        "8": open_sliders,
    }
    question = CHOICES
    while True:
        try:
            choice = input(question).strip()
            question = SHORT_PROMPT if choice else CHOICES  # keep the last answer on screen
            if choice == "0":
                return
            if choice:
                choices.get(choice, lambda choice=choice: process_file(choice))()
        except EOFError:
            return
        except KeyboardInterrupt:
            print()


if __name__ == "__main__":
    main()
