"""Turns off the second interpreter of task files in one run, so that Ansible itself compares each host.

Ansible loads this plugin before it forks the processes of the tasks, so they inherit the replaced functions.
"""

from __future__ import annotations

from ansible.plugins.callback import CallbackBase

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _alike, _one_pass


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "ansible_compares"

    def v2_playbook_on_start(self, _playbook):
        # After a renaming, the assignments alone would have no effect, and nobody would notice.
        assert callable(_one_pass.find_first_difference)
        assert callable(_alike.find_unchanged)
        _one_pass.find_first_difference = lambda *_arguments, **_options: "the simulation"
        _alike.find_unchanged = lambda *_arguments, **_options: set()
        self._display.display("The second interpreter is off.")
