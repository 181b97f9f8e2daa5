"""Turns off the shortcuts of one run, so that each host takes all steps that compare, with a new definition.

Ansible loads this plugin before it forks the processes of the tasks, so they inherit the replaced functions.
"""

from __future__ import annotations

from ansible.plugins.callback import CallbackBase

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _definition_store
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _host_plans, _identical_workers


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "ansible_compares"

    def v2_playbook_on_start(self, _playbook):
        # After a renaming, the assignments alone would have no effect, and nobody would notice.
        assert callable(_host_plans.get_differing_parts)
        assert callable(_definition_store.load)
        assert callable(_identical_workers.find_unchanged)
        _host_plans.get_differing_parts = lambda *_arguments, **_options: None
        _definition_store.load = lambda *_arguments: None
        _identical_workers.find_unchanged = lambda *_arguments, **_options: set()
        self._display.display("The shortcuts are off.")
