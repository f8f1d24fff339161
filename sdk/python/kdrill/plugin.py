"""The fixtures kafka and kafka_cluster for pytest."""

from __future__ import annotations

import time
from collections.abc import Generator, Iterator
from typing import Literal

import pytest

from kdrill import Cluster, KdrillError

_USED = pytest.StashKey[tuple[Cluster, float]]()  # the cluster of a test, and when the test began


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
    request.node.stash[_USED] = (kafka_cluster, time.time())
    yield kafka_cluster
    if _scope("kafka_cluster", request.config) != "function":
        kafka_cluster.heal()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.failed and report.when != "teardown" and _USED in item.stash:
        cluster, began = item.stash[_USED]
        try:
            text = cluster.report(began)
        except KdrillError as error:
            text = str(error)
        report.sections.append(("kdrill: faults and waits", text))
    return report
