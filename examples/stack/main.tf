# A name, and one configuration file for each zone. It needs the providers random and local.

variable "zones" {
  type    = set(string)
  default = ["a", "b"]
}

resource "random_pet" "service" {}

resource "local_file" "config" {
  for_each = var.zones
  filename = "${path.module}/out/${each.key}.json"
  content  = jsonencode({ service = random_pet.service.id, zone = each.key })
}

output "service" {
  value = random_pet.service.id
}
