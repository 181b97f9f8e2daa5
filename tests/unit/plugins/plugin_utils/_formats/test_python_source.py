"""The canonical form of Python source does the same as the source."""

from __future__ import annotations

import ast

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats import _python_source
from tests.checkout import ROOT

PLAIN = "def f(a, b=1):\n    return ['x' + a, f'{a!r} {b}']\n"


@pytest.mark.parametrize(
    ("source", "is_same"),
    [
        (f'# A comment.\n"""A docstring."""\n\n{PLAIN}"""Of an attribute."""\n', True),
        (
            'def f(\n  a: str,\n  b: int = 0x1,\n) -> list:\n  """Text."""\n  return [("x" + a), f"{a!r}" " " f"{b}",]  # Why.\n',
            True,
        ),
        (f"if TYPE_CHECKING:\n    import types\n{PLAIN}", True),
        (PLAIN.replace("'x'", "'x '"), False),
        (PLAIN.replace("!r", ""), False),
        (PLAIN.replace("b=1", "b=True"), False),
    ],
)
def test_only_behaviour_counts(source, is_same):
    assert (_python_source.canonical(source) == _python_source.canonical(PLAIN)) == is_same


@pytest.mark.parametrize(
    "source",
    [
        """x = f"{{{'a'}}} {[1, 2][0]!r:>{2 + 3}} {1.25:.1f} {'é':} {1 + 1=}\\n" 'b{}'""",
        """x = f"{', '.join(f'{n:02}' for n in (1, 2) if n if n > 1)}" """,
        "x = (-2) ** 2, -(2**2), 1 - (2 - 3), not (1 and 0), 1 < 2 <= 2, (1,), (), b'\\xff', ...",
        "x = (lambda a, /, b=2, *, c, d=4, **e: (a, b, c, d, e))(1, c=3, **{'z': 0})",
        "a, *b = 'abc'[::-1]\nx = {**{a: b}, 'c': (c := 1) + c}, 'abc'[1:]",
        "def f():\n  'Only a docstring.'\nx = f()",
        "x = []\nfor n in (1, 2):\n  try:\n    1 / (n - 1)\n  except ZeroDivisionError:\n    x += 'e'\n  else:\n    x += 'o'\n  finally:\n    x += 'f'",
        "import dataclasses as d\n@d.dataclass\nclass A:\n  'Text.'\n  a: int\n  b: int = 2\nx = d.asdict(A(1))",
    ],
)
def test_it_computes_the_same(source):
    original, written = {"__name__": "builtins"}, {"__name__": "builtins"}
    exec(source, original)  # noqa: S102 - the cases above
    exec(_python_source.canonical(source), written)  # noqa: S102 - likewise
    assert written["x"] == original["x"]


def test_all_code_for_hosts_keeps_its_syntax_tree():
    for path in ROOT.glob("plugins/module_utils/**/*.py"):
        source = path.read_text()
        assert ast.dump(ast.parse(_python_source.canonical(source), feature_version=(3, 9))) == ast.dump(
            _python_source.essence(source)
        ), path


def test_unknown_syntax_is_an_error():
    with pytest.raises(_python_source.SourceError, match="AsyncFunctionDef in line 1"):
        _python_source.canonical("async def f(): pass")
