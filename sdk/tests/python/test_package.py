"""Tests of the package itself. They need the wheel of a release."""

import os
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import kdrill

pytest_plugins = ["pytester"]


def test_the_console_is_installed() -> None:
    version = subprocess.check_output([Path(sys.executable).parent / "kdrill", "version"], text=True)
    assert f"v{kdrill.__version__} " in version


def test_a_failure_shows_only_its_faults_and_is_healed(pytester: pytest.Pytester) -> None:
    pytester.makepyfile("""
        def test_earlier(kafka):
            kafka.pause("registry-1")

        def test_fails(kafka):
            kafka.kill("broker-2")
            assert False

        def test_later(kafka):
            kafka.wait_until_healthy(120)
    """)
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(passed=2, failed=1)
    result.stdout.fnmatch_lines(["*kdrill: faults and waits*", "*kdrill kill broker-2: broker-2 killed*"])
    result.stdout.no_fnmatch_line("*registry-1*")


def test_a_fault_without_a_hit_fails_its_test(pytester: pytest.Pytester) -> None:
    pytester.makepyfile("""
        from confluent_kafka import Producer

        def test_misspelt(kafka):
            kafka.create_topic("orders")
            kafka.fail("produce", "--topic=order", "--error=NOT_ENOUGH_REPLICAS")
            kafka.fail("produce", "--error=NOT_ENOUGH_REPLICAS", "--times=2")
            producer = Producer({"bootstrap.servers": kafka.bootstrap_servers})
            producer.produce("orders", b"o-1")
            assert producer.flush(120) == 0
            assert kafka.hits() == [0, 2]

        def test_later(kafka):
            assert kafka.hits() == []
    """)
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(passed=1, failed=1)
    result.stdout.fnmatch_lines(["*_ test_misspelt _*", "kdrill fail produce --topic order *no request*"])


def test_a_cluster_without_pytest_reports_a_fault_without_a_hit() -> None:
    with pytest.raises(kdrill.KdrillWarning, match="hit no request"), kdrill.Cluster("--brokers=1") as kafka:
        kafka.fail("end-txn", "--silent")


def test_a_clean_cluster_has_no_old_topic(kafka: kdrill.Cluster) -> None:
    kafka.create_topic("cleaned", partitions=1)
    kafka.clean()
    kafka.create_topic("cleaned", partitions=2)


def test_each_test_can_have_its_own_cluster(pytester: pytest.Pytester) -> None:
    pytester.makeini("[pytest]\nkdrill_scope = function\nkdrill_flags = --brokers=1 --schemas=false")
    pytester.makepyfile("""
        import pytest

        @pytest.mark.parametrize("partitions", [1, 2])
        def test_topic(kafka, partitions):
            kafka.create_topic("orders", partitions)
            assert not kafka.schema_registry_url
    """)
    pytester.runpytest_subprocess().assert_outcomes(passed=2)


def test_errors_have_the_reason(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    with pytest.raises(kdrill.KdrillError, match=r"num\.partitions"):
        kdrill.Cluster("--set=broker.num.partitions=many")
    monkeypatch.setattr(kdrill, "__version__", "0.1.0")
    with pytest.raises(kdrill.KdrillError, match=r"the package has version 0\.1\.0: unset KDRILL_PROGRAM"):
        kdrill.Cluster()
    monkeypatch.setenv("KDRILL_PROGRAM", str(tmp_path / "kdrill"))
    with pytest.raises(kdrill.KdrillError, match="cannot run"):
        kdrill.Cluster()
    (tmp_path / "kdrill").touch()
    with pytest.raises(kdrill.KdrillError, match="noexec"):
        kdrill.Cluster()
    monkeypatch.setattr(sys, "platform", "win32")
    with pytest.raises(kdrill.KdrillError, match="WSL"):
        kdrill.Cluster()


def test_many_killed_processes_leave_nothing(tmp_path: Path) -> None:
    count = int(os.environ.get("KDRILL_PROCESSES", "4"))
    script = """if True:
        import kdrill
        kafka = kdrill.Cluster("--timeout=5m")
        kafka.create_topic("orders")
        print(kafka.bootstrap_servers, flush=True)
        input()
    """
    environment = {**os.environ, "XDG_STATE_HOME": str(tmp_path)}
    processes = [
        subprocess.Popen([sys.executable, "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment)
        for _ in range(count)
    ]
    with ThreadPoolExecutor(count) as pool:
        addresses = set(pool.map(lambda p: p.stdout and p.stdout.readline(), processes))
    for process in processes:
        process.kill()
        process.communicate()
    assert len(addresses - {b""}) == count
    deadline = time.monotonic() + 120
    while list(tmp_path.iterdir()) or str(tmp_path) in subprocess.check_output(["ps", "axww"], text=True):
        assert time.monotonic() < deadline, list(tmp_path.rglob("*"))
        time.sleep(0.1)
