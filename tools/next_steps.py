"""Print what to try after ``make run``, in the language of its answer: ``next_steps.py [--lang zh]``."""

from __future__ import annotations

import argparse
import sys

from journeysim.language import LANGUAGES, detect_system_language

HEADINGS = ("What to try next:", "接下来可以试试：")
STEPS = {
    ". .venv/bin/activate": ("put journeysim on the PATH", "把 journeysim 加入 PATH"),
    "journeysim report": ("a printable report of this run", "生成这次运行的报告，可以打印"),
    "journeysim new --example advisers-help my-bank": ("a copy to edit", "复制一份，自己修改"),
    "journeysim run lunch-hour": ("a larger study, in about a minute", "更大的例子，约需一分钟"),
    "journeysim guide": ("how to write your own map", "怎样写自己的旅程图"),
    "journeysim examples": ("all bundled examples", "列出全部内置示例"),
}
"""Each command with its purpose, in the order of `LANGUAGES`."""


def main() -> None:
    """Print the steps to standard error, so that they stay out of a redirected answer."""
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--lang", default=detect_system_language())
    language = parser.parse_known_args()[0].lang
    column, width = LANGUAGES.index(language) if language in LANGUAGES else 0, max(map(len, STEPS))
    lines = [f"  {command:{width}}  # {purposes[column]}" for command, purposes in STEPS.items()]
    print("", HEADINGS[column], *lines, sep="\n", file=sys.stderr)


if __name__ == "__main__":
    main()
