// Starts the parts of cert-manager. The first argument names the part.
//
// Upstream's commands are in modules that have no releases, so module proxies lack them. This program accepts the
// flags that the chart sets by default, and refuses others. It has no leader election and no controller metrics.
package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"time"

	defaults "github.com/cert-manager/cert-manager/internal/apis/config/controller/v1alpha1"
	"github.com/cert-manager/cert-manager/internal/webhook"
	"github.com/cert-manager/cert-manager/pkg/controller"
	"github.com/cert-manager/cert-manager/pkg/controller/cainjector"
	"github.com/cert-manager/cert-manager/pkg/controller/configfile"
	"github.com/cert-manager/cert-manager/pkg/healthz"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/acme"
	"github.com/cert-manager/cert-manager/pkg/issuer/acme/http/solver"
	"github.com/cert-manager/cert-manager/pkg/logs"
	"github.com/cert-manager/cert-manager/pkg/util/cmapichecker"
	"github.com/cert-manager/cert-manager/pkg/webhook/options"
	"github.com/spf13/pflag"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const emptyConfig = "apiVersion: controller.config.cert-manager.io/v1alpha1\nkind: ControllerConfiguration"

var flags = pflag.NewFlagSet("cert-manager", pflag.ExitOnError)

func main() {
	parts := map[string]func(context.Context) error{
		"acmesolver":      runSolver,
		"cainjector":      runInjector,
		"controller":      runControllers,
		"startupapicheck": checkAPI,
		"webhook":         runWebhook,
	}
	if len(os.Args) < 2 || parts[os.Args[1]] == nil {
		exitOn(fmt.Errorf("the first argument must be a part of cert-manager, such as controller"))
	}
	ctrl.SetLogger(logs.Log)
	exitOn(parts[os.Args[1]](logs.NewContext(context.Background(), logs.Log)))
}

func exitOn(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func parseFlags(ignored ...string) {
	for _, name := range ignored {
		flags.String(name, "", "ignored")
	}
	exitOn(flags.Parse(os.Args[2:]))
}

func runControllers(ctx context.Context) error {
	file := configfile.New()
	exitOn(file.DecodeAndConfigure([]byte(emptyConfig)))
	config, http := file.Config, file.Config.ACMEHTTP01Config

	var settings controller.ContextOptions
	settings.ACMEHTTP01SolverRunAsNonRoot = http.SolverRunAsNonRoot
	settings.CertificateRequestMaximumBackoffDuration = config.CertificateRequestMaximumBackoffDuration
	settings.CertificateRequestMinimumBackoffDuration = config.CertificateRequestMinimumBackoffDuration
	// Despite its name, HTTP-01 challenges use it too.
	settings.DNS01CheckRetryPeriod = config.ACMEDNS01Config.CheckRetryPeriod
	settings.HTTP01SolverResourceLimitsCPU = resource.MustParse(http.SolverResourceLimitsCPU)
	settings.HTTP01SolverResourceLimitsMemory = resource.MustParse(http.SolverResourceLimitsMemory)
	flags.StringVar(&settings.ClusterResourceNamespace, "cluster-resource-namespace", "", "")
	flags.StringVar(&settings.HTTP01SolverImage, "acme-http01-solver-image", "", "")
	flags.IntVar(&settings.MaxConcurrentChallenges, "max-concurrent-challenges", config.MaxConcurrentChallenges, "")
	parseFlags("v", "leader-election-namespace")

	group, ctx := errgroup.WithContext(ctx)
	listener, err := net.Listen("tcp", config.HealthzListenAddress)
	exitOn(err)
	group.Go(func() error { return healthz.NewServer(time.Minute).Start(ctx, listener) })

	factory, err := controller.NewContextFactory(ctx, settings)
	exitOn(err)
	for _, name := range defaults.DefaultEnabledControllers {
		if create, isKnown := controller.Known()[name]; isKnown {
			loop, err := create(factory)
			exitOn(err)
			group.Go(func() error { return loop.Run(config.NumberOfConcurrentWorkers, ctx) })
		}
	}
	shared, err := factory.Build()
	exitOn(err)
	shared.HTTP01ResourceMetadataInformersFactory.Start(ctx.Done())
	shared.KubeSharedInformerFactory.Start(ctx.Done())
	shared.SharedInformerFactory.Start(ctx.Done())
	return group.Wait()
}

func runWebhook(ctx context.Context) error {
	config, err := options.NewWebhookConfiguration()
	exitOn(err)
	options.AddConfigFlags(flags, config)
	parseFlags()
	server, err := webhook.NewCertManagerWebhookServer(logs.Log, *config)
	exitOn(err)
	return server.Run(ctx)
}

func runInjector(ctx context.Context) error {
	parseFlags("v", "leader-election-namespace")
	config := ctrl.GetConfigOrDie()
	// It is also the field manager.
	config.UserAgent = "cert-manager-cainjector"
	// The injectors watch only the metadata of Secrets, so a cache of their data could be behind.
	uncached := client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}}}
	manager, err := ctrl.NewManager(config, ctrl.Options{Client: uncached})
	exitOn(err)
	kinds := map[string]bool{
		cainjector.MutatingWebhookConfigurationName:   true,
		cainjector.ValidatingWebhookConfigurationName: true,
	}
	exitOn(cainjector.RegisterAllInjectors(ctx, manager, cainjector.SetupOptions{EnabledReconcilersFor: kinds}))
	return manager.Start(ctx)
}

func runSolver(context.Context) error {
	var server solver.HTTP01Solver
	flags.IntVar(&server.ListenPort, "listen-port", 0, "")
	flags.StringVar(&server.Domain, "domain", "", "")
	flags.StringVar(&server.Key, "key", "", "")
	flags.StringVar(&server.Token, "token", "", "")
	parseFlags()
	return server.Listen(logs.Log)
}

func checkAPI(ctx context.Context) error {
	timeout := flags.Duration("wait", time.Minute, "")
	flags.BoolP("v", "v", false, "ignored")
	parseFlags()
	namespace, err := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/namespace")
	exitOn(err)
	checker, err := cmapichecker.New(ctrl.GetConfigOrDie(), string(namespace))
	exitOn(err)
	return wait.PollUntilContextTimeout(ctx, 2*time.Second, *timeout, true, func(ctx context.Context) (bool, error) {
		err := checker.Check(ctx)
		logs.Log.Info("checked the API", "error", err)
		return err == nil, nil
	})
}
