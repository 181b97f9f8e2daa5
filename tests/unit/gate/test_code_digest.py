"""The digest of a program changes with the code that it uses, and with nothing else."""

from __future__ import annotations

import pytest

from tests.gate import code_digest

FUNCTION = "def f(a, b=1):\n    return ['x' + a, f'{a!r} {b:>3}']\n"


def compute_digest(main, library):
    sources = {"__main__": main, "p.library": library, "p.facade": "from p.library import A"}
    return code_digest.compute_digests(sources)


@pytest.mark.parametrize(
    ("source", "is_same"),
    [
        (f'# A comment.\n"""A docstring."""\n\n{FUNCTION}"""Of an attribute."""\n', True),
        ('def f(\n a: str,\n b: int = 0x1,\n) -> list:\n "Text."\n return [("x" + a), f"{a!r}" " " f"{b:>3}",]', True),
        (f"if TYPE_CHECKING:\n    import types\n{FUNCTION}", True),
        (f"import os\n{FUNCTION}def unused(): os.sync()", True),
        (f"{FUNCTION}print()", False),
        (f"{FUNCTION}f.attribute = 1", False),
        (f"@staticmethod\n{FUNCTION}", False),
        (FUNCTION.replace("'x'", "'x '"), False),
        (FUNCTION.replace("'x'", "b'x'"), False),
        (FUNCTION.replace("+", "-"), False),
        (FUNCTION.replace("!r", ""), False),
        (FUNCTION.replace(">3", ">4"), False),
        (FUNCTION.replace("b=1", "b=True"), False),
    ],
)
def test_only_behaviour_counts(source, is_same):
    main = "from p.library import f\nf('')"
    assert (compute_digest(main, source) == compute_digest(main, FUNCTION)) == is_same


@pytest.mark.parametrize(
    ("main", "is_used"),
    [
        ("from p import library\nprint(library.A.real)", True),
        ("from p import library\nprint(library.C().get())", True),
        ("from p import library\nprint(getattr(library, 'A'))", True),
        ("from p.library import A as other\nprint(f'{other}')", True),
        ("from p import facade\nprint(facade.A)", True),
        ("def main():\n    from p.library import A\n    return A\nmain()", True),
        ("from p import library\nprint(library.B)", False),
        ("from p import library\nA = 0\nprint(A)", False),
        ("from p import library\ndef unused(): return library.A", False),
    ],
)
def test_a_definition_counts_if_the_program_reaches_it(main, is_used):
    rest = "B = 0\nclass C:\n    def get(self): return A\n"
    assert (compute_digest(main, f"A = 1\n{rest}") != compute_digest(main, f"A = 2\n{rest}")) == is_used


def test_the_origin_of_a_name_counts():
    assert compute_digest("from os.path import join\njoin()", "") != compute_digest(
        "from shlex import join\njoin()", ""
    )


def test_two_imports_with_one_name_are_refused():
    with pytest.raises(ValueError, match="both imported as join"):
        compute_digest("from os.path import join\ndef late():\n    from shlex import join", "")
