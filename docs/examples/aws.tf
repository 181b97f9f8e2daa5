# The Auto Scaling group of the pool "web". Apply it after the playbook user_data: see aws-autoscaler.yml.
# This example is untested.

variable "debian_image" {}
variable "node_security_group" {}
variable "web_subnet" {}

resource "aws_launch_template" "web" {
  name_prefix            = "web-"
  image_id               = var.debian_image
  instance_type          = "m7i.large"
  vpc_security_group_ids = [var.node_security_group]
  user_data              = filebase64("inventory/user_data/web.cloud-init.txt")
  private_dns_name_options {
    hostname_type = "resource-name"
  }
  # Only the machine itself can read the user data with the token. Pods are one hop further away.
  metadata_options {
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }
}

resource "aws_autoscaling_group" "web" {
  name                = "web"
  min_size            = 0
  max_size            = 20
  vpc_zone_identifier = [var.web_subnet]
  launch_template {
    id      = aws_launch_template.web.id
    version = "$Latest"
  }
  dynamic "tag" {
    for_each = ["kubernetes.io/cluster/kubernetes", "k8s.io/cluster-autoscaler/enabled", "k8s.io/cluster-autoscaler/kubernetes"]
    content {
      key                 = tag.value
      value               = "owned"
      propagate_at_launch = true
    }
  }
}
