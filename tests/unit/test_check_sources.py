"""`make check` finds dense functions, unguarded reads, and faults in newer C files and scripts."""

import shutil

import pytest
from tools import check_sources


def write_files(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def test_boolean_operators_count_towards_complexity(tmp_path):
    methods = (f"  def of_{n}(x): return {' or '.join('x' * n)}\n" for n in (30, 31))
    write_files(tmp_path, {"dense.py": "class Dense:\n" + "".join(methods)})
    (problem,) = check_sources.find_dense_functions(tmp_path)
    assert "dense.py:3: of_31 has complexity 31" in problem


def test_only_one_module_may_use_the_readers_of_polars(tmp_path):
    files = {
        "utils/polars_files.py": "pl.read_csv(path, glob=False)",
        "tables/guarded.py": "read_csv(path).read_text()  # not pl.read_csv(path)",
        "tables/new.py": "\nparts = map(pl.scan_parquet, paths)",
    }
    write_files(tmp_path, files)
    (problem,) = check_sources.find_unguarded_reads(tmp_path)
    assert "new.py:2: scan_parquet expands patterns" in problem


@pytest.mark.slow
def test_a_new_header_is_checked_inside_an_older_file(tmp_path):
    files = {
        "compiled/market/churn.c": '#include "../new.h"\nint older(int unused) { return 0; }\n',
        "compiled/new.h": "int newer(int unused) { return 0; }\n",
    }
    write_files(tmp_path, files)
    (problem,) = check_sources.find_c_warnings(tmp_path)
    assert "new.h:1:15: warning: unused parameter" in problem


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("npm"), reason="npm is needed to install ESLint")
def test_new_scripts_are_checked_and_shared_ones_stand_alone(tmp_path):
    files = {
        "pages/assets/common.js": "const shared = () => ofPage;",
        "teach/page/page.js": "const ofPage = (unused) => 1;",
        "teach/page/new.js": "shared(ofPage);\nmistyped();",
    }
    write_files(tmp_path, files)
    assert {problem.rpartition("/")[2] for problem in check_sources.find_script_problems(tmp_path)} == {
        "common.js:1: 'ofPage' is not defined.",
        "new.js:2: 'mistyped' is not defined.",
    }


def test_the_lock_file_of_eslint_names_no_registry():
    assert '"resolved"' not in (check_sources.SETTINGS / "package-lock.json").read_text(encoding="utf-8")
