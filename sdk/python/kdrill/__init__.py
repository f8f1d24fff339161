"""Start a Kafka cluster for tests, and cause faults in it. With pytest, use the fixture kafka."""

from __future__ import annotations

import http.client
import importlib.metadata
import json
import os
import subprocess
import sys
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

__all__ = ["Cluster", "KdrillError", "KdrillWarning", "program"]
__version__ = "0.0.0"  # sdk/pack replaces it


class KdrillError(Exception):
    """The cluster did not start, or refused a request."""


class KdrillWarning(KdrillError, UserWarning):
    """A fault has hit no request, so the test proves nothing about it."""


def program() -> str:
    """Return the path of kdrill: the one in KDRILL_PROGRAM, or the one of this package."""
    if sys.platform not in ("linux", "darwin"):
        raise KdrillError(f"kdrill does not run on {sys.platform}: use Linux, macOS, or WSL on Windows")
    if path := os.environ.get("KDRILL_PROGRAM"):
        return path
    found = [Path(__file__).parent.parent / "bin" / "kdrill"]  # after pip install --target
    for package in importlib.metadata.distributions(name="kdrill"):
        found += [Path(file.locate()) for file in package.files or [] if file.name == "kdrill"]
    for file in found:
        if file.is_file():
            return str(file.resolve())
    raise KdrillError("the program kdrill is missing: install the wheel for this platform, or set KDRILL_PROGRAM")


def _raise_untested(texts: list[str]) -> None:
    if texts:
        raise KdrillWarning("\n".join(texts))


class Cluster:
    """A running cluster. It ends with this process at the latest, even after SIGKILL.

    flags are those of "kdrill serve", such as "--brokers=1". Nodes are named as in kdrill's commands:
    broker-1, registry-1, or a role such as leader:orders/0.
    """

    def __init__(self, *flags: str) -> None:
        path = program()
        self._began = time.time()
        self._test_began = self._began
        try:
            self._process = subprocess.Popen(
                [path, "serve", f"--package-version={__version__}", *flags],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                start_new_session=True,  # after ctrl+c, fixtures still need the cluster
            )
        except PermissionError:
            raise KdrillError(
                f"{path} may not run, as in a folder that is mounted with noexec: "
                "set KDRILL_PROGRAM to an executable copy in another folder"
            ) from None
        except OSError as error:
            raise KdrillError(f"cannot run {path} ({error.strerror}): set KDRILL_PROGRAM to kdrill's path") from None
        assert self._process.stdout
        try:
            ready = json.loads(self._process.stdout.readline())
        except ValueError:
            reason = self._process.communicate()[1].decode(errors="replace").strip()
            raise KdrillError(f"{path} did not start a cluster: {reason}") from None
        self.name: str = ready["cluster"]
        self.bootstrap_servers: str = ready["bootstrap_servers"]
        self.schema_registry_url: str = ready.get("schema_registry_url", "")
        self.api: str = ready["api"]
        self.console_command: str = ready.get("console_command", "")

    def close(self) -> None:
        """Delete the cluster, and wait until its processes have ended. Then raise if a fault has hit no request."""
        if self._process.returncode is not None:
            return
        unreported = self._take_warnings()
        self._process.terminate()  # a forked process may keep the input open
        reason = self._process.communicate()[1].decode(errors="replace").strip()
        if self._process.returncode:
            raise KdrillError(f"kdrill serve ended with status {self._process.returncode}: {reason}")
        _raise_untested(unreported)

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, error_type: object, *_: object) -> None:
        if error_type:  # that error is the important one
            self._take_warnings()
        self.close()

    def create_topic(
        self,
        name: str,
        partitions: int | None = None,
        replication_factor: int | None = None,
        configs: Mapping[str, str] | None = None,
    ) -> None:
        """Create a topic unless it exists with these settings, and wait until its partitions have leaders."""
        topic = {"name": name, "partitions": partitions, "replication_factor": replication_factor}
        self._call("POST", "/v1/topics", {**topic, "configs": dict(configs or {})})

    def delete_topic(self, name: str) -> None:
        """Delete a topic."""
        self._call("DELETE", f"/v1/topics/{quote(name, safe='')}")

    def fault(self, verb: str, *args: str) -> list[str]:
        """Run a command of kdrill for nodes, such as fault("starve", "broker-1", "10%"), and return their names."""
        return list(self._call("POST", f"/v1/nodes/{quote(verb, safe='')}", {"args": args})["nodes"])

    def kill(self, *nodes: str) -> list[str]:
        """End nodes with SIGKILL."""
        return self.fault("kill", *nodes)

    def stop(self, *nodes: str) -> list[str]:
        """End nodes with a controlled shutdown."""
        return self.fault("stop", *nodes)

    def pause(self, *nodes: str) -> list[str]:
        """Halt nodes with SIGSTOP."""
        return self.fault("pause", *nodes)

    def restart(self, *nodes: str) -> list[str]:
        """Restart nodes, one at a time."""
        return self.fault("restart", *nodes)

    def fail(self, *args: str) -> None:
        """Cause a fault for clients, with the arguments of "kdrill fail": fail("produce", "--silent", "--once").

        The test fails if the fault hits no request.
        """
        self._call("POST", "/v1/faults", {"args": args})

    def hits(self) -> list[int]:
        """Return the number of requests that each fault of fail has hit, in the order of the calls in this test."""
        return list(self._call("GET", f"/v1/hits?since_ms={int(self._test_began * 1000)}")["hits"])

    def clean(self) -> None:
        """Heal all faults, and delete all topics, groups and schemas."""
        self._call("POST", "/v1/clean")

    def heal(self, *nodes: str) -> None:
        """Undo the faults of nodes. Without nodes, undo all faults, and wait until the cluster has recovered."""
        self._call("POST", "/v1/heal", {"args": nodes})

    def wait_until_healthy(self, timeout: float = 60) -> None:
        """Wait up to timeout seconds until all nodes serve and all replicas are in sync."""
        self._call("GET", f"/v1/health?wait={timeout:f}s")

    def report(self, since: float | None = None) -> str:
        """Describe the faults and the waits of clients since a value of time.time(), or since the start."""
        return str(self._call("GET", f"/v1/report?since_ms={int((since or self._began) * 1000)}")["text"])

    def _take_warnings(self) -> list[str]:
        """Return the faults that have hit no request, each one once."""
        try:
            return list(self._call("POST", "/v1/warnings")["warnings"])
        except KdrillError:  # the cluster has ended, which the caller's next step reports
            return []

    def _call(self, method: str, path: str, body: object = None) -> Any:
        connection = http.client.HTTPConnection(urlsplit(self.api).netloc)  # urllib would use http_proxy
        try:
            connection.request(method, path, json.dumps(body), {"Content-Type": "application/json"})
            response = connection.getresponse()
            answer = json.load(response)
        except OSError as error:
            raise KdrillError(f"cluster {self.name} has ended: {error}") from None
        finally:
            connection.close()
        if response.status >= 400:
            raise KdrillError(answer["error"])
        return answer
