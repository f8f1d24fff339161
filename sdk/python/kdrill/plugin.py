"""The fixtures kafka and kafka_cluster for pytest.

pytest loads this module in every project that has the package, so it uses nothing that is newer than pytest 6.2.
"""

from __future__ import annotations

import time
from collections.abc import Generator, Iterator
from typing import Any, Literal

import pytest

from kdrill import Cluster, KdrillError, _raise_untested

_CLUSTERS: dict[str, Cluster] = {}  # of the running tests, by their ids


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("kdrill_flags", 'flags of "kdrill serve", such as --brokers=1', type="args")
    parser.addini("kdrill_scope", "how long a cluster lives: session, module or function", default="session")


def _scope(fixture_name: str, config: pytest.Config) -> Literal["session", "module", "function"]:
    scope: Literal["session", "module", "function"] = config.getini("kdrill_scope")
    return scope  # pytest reports other values


@pytest.fixture(scope=_scope)
def kafka_cluster(pytestconfig: pytest.Config) -> Iterator[Cluster]:
    """The cluster, for fixtures that outlive a test. With pytest-xdist, each worker has its own."""
    with Cluster(*pytestconfig.getini("kdrill_flags")) as cluster:
        yield cluster


@pytest.fixture
def kafka(kafka_cluster: Cluster, request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """A Kafka cluster with a schema registry. Its faults are healed after the test."""
    kafka_cluster._test_began = time.time()
    _CLUSTERS[request.node.nodeid] = kafka_cluster
    yield kafka_cluster
    del _CLUSTERS[request.node.nodeid]
    unreported = kafka_cluster._take_warnings()
    if _scope("kafka_cluster", request.config) != "function":
        kafka_cluster.heal()
    _raise_untested(unreported)  # the faults of other fixtures' teardown


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    report = (yield).get_result()
    cluster = _CLUSTERS.get(item.nodeid)
    if cluster and (report.when == "call" or not report.passed):
        untested = cluster._take_warnings()
        if untested and report.passed and not hasattr(report, "wasxfail"):
            report.outcome = "failed"
            report.longrepr = "\n".join(untested)
    if cluster and report.failed:
        try:
            text = cluster.report(cluster._test_began)
        except KdrillError as error:
            text = str(error)
        report.sections.append(("kdrill: faults and waits", text))
