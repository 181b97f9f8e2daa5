// The types from which controller-gen generates CustomResourceDefinitions.
package types

import (
	_ "go.universe.tf/metallb/api/v1beta1"
	_ "go.universe.tf/metallb/api/v1beta2"
)
