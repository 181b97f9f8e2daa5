"""The defaults of the roles, for inventories that a test makes by hand."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions

_KNOWN = _expressions.load_declared_variables()
DEFAULTS = {name: _KNOWN.get_default(name) for name in _KNOWN.specs if name.startswith("cluster_")}
