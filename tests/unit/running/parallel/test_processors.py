"""A container's CPU quota limits the number of worker processes."""

from __future__ import annotations

import os

import pytest

from journeysim.running.parallel import processors


@pytest.mark.parametrize(
    ("groups", "files", "quotas"),
    [
        ("0::/", {"cpu.max": "150000 100000\n"}, [1.5]),
        ("0::/", {"cpu.max": "max 100000\n"}, []),
        ("0::/pod/job", {"pod/job/cpu.max": "max 100000\n", "pod/cpu.max": "200000 100000\n"}, [2]),
        (
            "3:memory:/a\n2:cpu,cpuacct:/hidden/by/the/container",
            {"cpu,cpuacct/cpu.cfs_quota_us": "50000\n", "cpu,cpuacct/cpu.cfs_period_us": "100000\n"},
            [0.5],
        ),
        ("2:cpu:/", {"cpu/cpu.cfs_quota_us": "-1\n", "cpu/cpu.cfs_period_us": "100000\n"}, []),
    ],
)
def test_quotas_are_read_from_both_versions_of_control_groups(tmp_path, groups, files, quotas):
    contents = {"proc/self/cgroup": groups} | {f"sys/fs/cgroup/{name}": text for name, text in files.items()}
    for name, text in contents.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    assert list(processors.read_cpu_quotas(tmp_path)) == quotas


def test_a_system_without_control_groups_has_no_quota(tmp_path):
    assert list(processors.read_cpu_quotas(tmp_path)) == []


@pytest.mark.parametrize(("quotas", "expected"), [([], 64), ([8, 1.5], 2), ([0.1], 1), ([100], 64)])
def test_tightest_limit_applies(monkeypatch, quotas, expected):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: set(range(64)), raising=False)
    monkeypatch.setattr(processors, "read_cpu_quotas", lambda _: quotas)
    assert processors.count_cores() == expected
