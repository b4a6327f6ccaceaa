"""Checking a file and using the formulas import only what they need."""

import subprocess
import sys

import pytest

pytestmark = pytest.mark.slow

CHECK = "from journeysim.cli import main; main()"
SLOW_TO_IMPORT = {"matplotlib", "polars", "scipy", "branch.simulate", "running.outcome", "report", "teach"}


def list_imported_modules(code, folder, *arguments):
    program = f"import atexit, sys; atexit.register(lambda: print(*sys.modules)); {code}"
    command = [sys.executable, "-c", program, *arguments]
    printed = subprocess.run(command, cwd=folder, capture_output=True, encoding="utf-8", check=True).stdout
    return printed.splitlines()[-1].split()


@pytest.mark.parametrize(
    ("name", "also_absent"), [("classic-bank", {"answer", "running"}), ("advisers-help", set())]
)
def test_checking_a_file_without_data_imports_nothing_for_results(tmp_path, name, also_absent):
    imported = {
        each.removeprefix("journeysim.") for each in list_imported_modules(CHECK, tmp_path, "check", name)
    }
    assert "cli.texts.read_back" in imported
    assert not imported & (SLOW_TO_IMPORT | also_absent)


def test_the_formulas_import_neither_maps_nor_engines(tmp_path):
    imported = list_imported_modules("from journeysim import formulas", tmp_path)
    assert "journeysim.branch.theory" in imported
    assert not {"journeysim.journey", "journeysim.branch.engines", "polars", "pydantic"} & {*imported}
