// A cloud controller manager whose cloud is the lab. It asks the server of lab/cloud.py, whose URL and token are in the file of --cloud-config.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	cloudprovider "k8s.io/cloud-provider"
	"k8s.io/cloud-provider/app"
	"k8s.io/cloud-provider/app/config"
	"k8s.io/cloud-provider/names"
	"k8s.io/cloud-provider/options"
	"k8s.io/component-base/cli"
	"k8s.io/component-base/cli/flag"
	"k8s.io/klog/v2"
)

const provider = "lab"

type machine struct {
	ID, Name, Address, Zone, Region string
	Running                         bool
}

func (m machine) providerID() string { return provider + "://" + m.ID }

type lab struct {
	URL, Token string
}

func (l *lab) Initialize(cloudprovider.ControllerClientBuilder, <-chan struct{}) {}
func (l *lab) ProviderName() string                                              { return provider }
func (l *lab) HasClusterID() bool                                                { return true }
func (l *lab) InstancesV2() (cloudprovider.InstancesV2, bool)                    { return l, true }
func (l *lab) Instances() (cloudprovider.Instances, bool)                        { return nil, false }
func (l *lab) Zones() (cloudprovider.Zones, bool)                                { return nil, false }
func (l *lab) Clusters() (cloudprovider.Clusters, bool)                          { return nil, false }
func (l *lab) Routes() (cloudprovider.Routes, bool)                              { return nil, false }
func (l *lab) LoadBalancer() (cloudprovider.LoadBalancer, bool)                  { return nil, false }

// find returns the machine of a node, or nil. Like real clouds, it uses the name only until the node has a provider ID.
func (l *lab) find(ctx context.Context, node *core.Node) (*machine, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, l.URL+"/machines", nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+l.Token)
	response, err := (&http.Client{Timeout: 30 * time.Second}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the cloud answered %s", response.Status)
	}
	var machines []machine
	if err := json.NewDecoder(response.Body).Decode(&machines); err != nil {
		return nil, err
	}
	for _, one := range machines {
		if one.providerID() == node.Spec.ProviderID || node.Spec.ProviderID == "" && one.Name == node.Name {
			return &one, nil
		}
	}
	return nil, nil
}

func (l *lab) InstanceExists(ctx context.Context, node *core.Node) (bool, error) {
	found, err := l.find(ctx, node)
	return found != nil, err
}

func (l *lab) InstanceShutdown(ctx context.Context, node *core.Node) (bool, error) {
	found, err := l.find(ctx, node)
	return found != nil && !found.Running, err
}

func (l *lab) InstanceMetadata(ctx context.Context, node *core.Node) (*cloudprovider.InstanceMetadata, error) {
	found, err := l.find(ctx, node)
	if err != nil {
		return nil, err
	}
	if found == nil {
		return nil, cloudprovider.InstanceNotFound
	}
	return &cloudprovider.InstanceMetadata{
		ProviderID:   found.providerID(),
		InstanceType: "container",
		Zone:         found.Zone,
		Region:       found.Region,
		NodeAddresses: []core.NodeAddress{
			{Type: core.NodeInternalIP, Address: found.Address},
			{Type: core.NodeInternalDNS, Address: found.Name + ".lab.internal"},
			{Type: core.NodeHostName, Address: found.Name},
		},
	}, nil
}

func connect(settings *config.CompletedConfig) cloudprovider.Interface {
	chosen := settings.ComponentConfig.KubeCloudShared.CloudProvider
	cloud, err := cloudprovider.InitCloudProvider(chosen.Name, chosen.CloudConfigFile)
	if err != nil || cloud == nil {
		klog.Fatalf("Use --cloud-provider=%s and --cloud-config: %v", provider, err)
	}
	return cloud
}

func main() {
	cloudprovider.RegisterCloudProvider(provider, func(settings io.Reader) (cloudprovider.Interface, error) {
		cloud := &lab{}
		if settings == nil {
			return nil, fmt.Errorf("there is no configuration")
		}
		return cloud, json.NewDecoder(settings).Decode(cloud)
	})
	defaults, err := options.NewCloudControllerManagerOptions()
	if err != nil {
		klog.Fatal(err)
	}
	os.Exit(cli.Run(app.NewCloudControllerManagerCommand(defaults, connect, app.DefaultInitFuncConstructors, names.CCMControllerAliases(), flag.NamedFlagSets{}, wait.NeverStop)))
}
