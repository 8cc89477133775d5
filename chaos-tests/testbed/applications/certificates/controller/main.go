// The controllers of cert-manager that issue certificates by ACME, unchanged. cert-manager does not publish its own main package
// as a Go module.
package main

import (
	"context"
	"flag"
	"log"
	"time"

	"github.com/cert-manager/cert-manager/pkg/controller"
	_ "github.com/cert-manager/cert-manager/pkg/controller/acmechallenges"
	_ "github.com/cert-manager/cert-manager/pkg/controller/acmeorders"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificate-shim/ingresses"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/acme"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/approver"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/issuing"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/keymanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/readiness"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/requestmanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/trigger"
	_ "github.com/cert-manager/cert-manager/pkg/controller/clusterissuers"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/acme"
	"k8s.io/apimachinery/pkg/api/resource"
)

func main() {
	var options controller.ContextOptions
	flag.StringVar(&options.ClusterResourceNamespace, "namespace", "", "namespace for the keys of ACME accounts")
	flag.StringVar(&options.HTTP01SolverImage, "solver-image", "", "image that answers challenges")
	nameServer := flag.String("name-server", "", "ADDRESS:PORT of the name server for the check before a validation")
	flag.Parse()

	options.HTTP01SolverNameservers = []string{*nameServer}
	options.ACMEHTTP01SolverRunAsNonRoot = true
	options.HTTP01SolverResourceRequestCPU = resource.MustParse("10m")
	options.HTTP01SolverResourceLimitsCPU = resource.MustParse("100m")
	options.HTTP01SolverResourceRequestMemory = resource.MustParse("64Mi")
	options.HTTP01SolverResourceLimitsMemory = resource.MustParse("64Mi")
	options.DNS01CheckRetryPeriod = 2 * time.Second // also for HTTP-01; the default is 10 s
	options.MaxConcurrentChallenges = 60
	options.DefaultIssuerKind, options.DefaultIssuerGroup = "Issuer", "cert-manager.io"
	options.CertificateRequestMinimumBackoffDuration = time.Hour
	options.CertificateRequestMaximumBackoffDuration = 32 * time.Hour

	forever := context.Background()
	factory := must(controller.NewContextFactory(forever, options))
	var controllers []controller.Interface
	for _, create := range controller.Known() {
		controllers = append(controllers, must(create(factory)))
	}

	shared := must(factory.Build())
	shared.SharedInformerFactory.Start(forever.Done())
	shared.KubeSharedInformerFactory.Start(forever.Done())
	shared.HTTP01ResourceMetadataInformersFactory.Start(forever.Done())

	ended := make(chan error)
	for _, one := range controllers {
		go func() { ended <- one.Run(1, forever) }()
	}
	log.Fatal("a controller has ended: ", <-ended)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
