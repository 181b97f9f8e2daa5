import pytest
from ansible.template import trust_as_template

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions
from tests.templating import templar_with


@pytest.mark.parametrize(
    "text", ["{{ a }}", "{% if a %}{% endif %}", "a{# b #}", "#jinja2:variable_start_string:'<'\n< a }}"]
)
def test_text_that_ansible_would_change_is_not_plain(text):
    assert not _expressions.is_plain({"key": [text]})


@pytest.mark.parametrize("value", ['{"a": {"b": 1}}', "# comment", "100%", 1, None])
def test_other_values_are_plain(value):
    assert _expressions.is_plain({"key": [value]})


def examine(name, expression, **variables):
    variables[name] = trust_as_template(expression)
    return _expressions.Evaluator(templar_with({}), variables).examine_setting(name)


@pytest.mark.parametrize(
    ("name", "expression", "value", "replaced"),
    [
        ("etcd_data_directory", "/{{ addons_storage_directory | default('a') }}", "/a", ""),
        ("etcd_data_directory", "/{{ etcd_snapshot_keep | default('a') }}", "/7", "varies"),
        ("etcd_data_directory", "/{{ etcd_snapshot_keep | default(7) }}", "/7", ""),
        ("etcd_data_directory", "/{{ cluster_name | default('a') }}", "/a", "varies"),
        ("etcd_data_directory", "/{{ etcd_snapshot_keep }}{{ workers_batch | default('a') }}", "/7a", "differs"),
        ("etcd_data_directory", "/{{ cluster_name }}{{ workers_batch | default('a') }}", "/kubernetesa", "differs"),
        ("etcd_data_directory", "/{{ pools_certificate_days }}", "/7", "differs"),
        ("node_sysctl_template", "/{{ container_runtime_name | default('a') }}", "/containerd", "varies"),
        ("node_extra_packages", "/{{ container_runtime_name | default('a') }}", "/a", ""),
        ("cluster_domain", "{{ cluster_name | default('a') }}", "a", ""),
    ],
)
def test_setting_sees_the_defaults_of_the_roles_that_read_it(name, expression, value, replaced):
    expected = _expressions.EvaluatedValue(value, differs=replaced == "differs", varies=replaced == "varies")
    assert examine(name, expression) == expected


def test_host_that_only_runs_etcd_lacks_the_defaults_of_nodes():
    expression = "{{ container_runtime_name | default('a') }}"
    assert examine("log_shipper_unit_template", expression, group_names=["etcd"]).value == "a"
    assert examine("log_shipper_unit_template", expression, group_names=["etcd", "masters"]).value == "containerd"


def test_setting_that_a_hook_may_change_is_not_replaced():
    expression = "/{{ etcd_snapshot_keep | default('a') }}/{{ level | default(1) }}"
    assert examine("etcd_unit_template", expression).varies
    assert not examine("etcd_unit_template", expression, cluster_hooks={"before_host": "hook.yml"}).varies
