"""The scenario manual notices output that has changed."""

from __future__ import annotations

import pytest

from tests.manual import output, reader

REAL = """\
TASK [Print the summary] ***
The run has made these changes:
  m1, m2: restart kube-apiserver (changed: flag --event-ttl)
Downtime:
  kube-apiserver: not ready for 6.2 s at most (m2)
ok: [m1]

PLAY RECAP ***
"""


@pytest.mark.parametrize(
    ("shown", "difference"),
    [
        ("Downtime:\n  kube-apiserver: not ready for 1 min 12 s at most (m3)", None),
        ("The run has made these changes:\n...\nDowntime:\n...", None),
        ("The run has made these changes:\nDowntime:", "Downtime:"),
        ("Downtime:\n...\nThe run has made these changes:", "The run has made these changes:"),
        ("  m1, m2: restart etcd (changed: flag --event-ttl)", "  m1, m2: restart etcd (changed: flag --event-ttl)"),
        (
            "  m1: restart kube-apiserver (changed: flag --event-ttl)",
            "  m1: restart kube-apiserver (changed: flag --event-ttl)",
        ),
        ("Downtime", "Downtime"),
        ("...\n", "(the block is empty)"),
    ],
)
def test_shown_lines_must_be_in_the_output_in_their_order(shown, difference):
    assert output.first_difference(shown, REAL) == difference


@pytest.mark.parametrize(
    ("one", "other"),
    [
        ("m1   Ready   59s   v1.36.4", "m1 Ready 2m5s v1.37.1"),
        ("20261121T000712Z.db is 9 h old, 900 KiB", "20270101T101010Z.db is 12 s old, 2.1 MiB"),
        ("key-5a9f6e3f", "key-0123abcd"),
        ("shop/shop-7d9c5b6f4-xkzwp", "shop/shop-bcdfg5678h-2b4zz"),
    ],
)
def test_what_differs_between_runs_is_normalized(one, other):
    assert output.normalize(one) == output.normalize(other)


def test_excerpt_ends_before_ansible_speaks():
    assert output.excerpt(REAL, "The run").splitlines() == REAL.splitlines()[1:5]


def test_long_excerpt_loses_its_middle_and_still_matches():
    real = "\n".join(f"line {letter}" for letter in "abcdefghijklmnopqrstuvwxyz")
    shown = output.excerpt(real, "line a")
    assert (len(shown.splitlines()), shown.splitlines()[-1], output.first_difference(shown, real)) == (
        output.MOST_LINES,
        "line z",
        None,
    )


def test_variables_of_a_page_are_added_to_those_of_the_lab():
    assert reader.merge({"a": 1, "pins": {"x": 1}}, {"a": 2, "pins": {"y": 2}}) == {"a": 2, "pins": {"x": 1, "y": 2}}
