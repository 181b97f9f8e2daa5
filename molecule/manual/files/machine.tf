# The module that docs/terraform.md asks the reader for. Its cloud is the lab, whose hosts exist already.
variable "name" { type = string }

resource "terraform_data" "this" {
  input = jsondecode(file("${path.module}/machines.json"))[var.name]

  provisioner "local-exec" {
    when        = destroy
    command     = self.input.wipe
    working_dir = self.input.project
  }
}

output "public_address" { value = terraform_data.this.output.address }
output "private_address" { value = terraform_data.this.output.has_address ? terraform_data.this.output.address : null }
