"""A plugin of mypy: get() with a key that a TypedDict does not have is an error.

mypy checks only subscripts. It lets `if topology.get("is_nwe")` pass.
"""

from __future__ import annotations

from collections.abc import Callable

from mypy.errorcodes import TYPEDDICT_ITEM
from mypy.nodes import StrExpr
from mypy.plugin import MethodContext, Plugin
from mypy.plugins.default import typed_dict_get_callback
from mypy.types import Type, TypedDictType


def _get(context: MethodContext) -> Type:
    key = next((argument for arguments in context.args for argument in arguments), None)
    if isinstance(context.type, TypedDictType) and isinstance(key, StrExpr) and key.value not in context.type.items:
        context.api.fail(
            f'TypedDict "{context.type.fallback.type.name}" has no key "{key.value}"', key, code=TYPEDDICT_ITEM
        )
    # A plugin replaces the hook of mypy for this method.
    return typed_dict_get_callback(context)


class _Keys(Plugin):
    def get_method_hook(self, fullname: str) -> Callable[[MethodContext], Type] | None:
        return _get if fullname == "typing.Mapping.get" else None


def plugin(_version: str) -> type[Plugin]:
    return _Keys
