// cert-manager's server that answers an HTTP-01 challenge, with the options that its controller passes.
package main

import (
	"flag"
	"log"

	"github.com/cert-manager/cert-manager/pkg/issuer/acme/http/solver"
	"k8s.io/klog/v2"
)

func main() {
	var server solver.HTTP01Solver
	flag.IntVar(&server.ListenPort, "listen-port", 0, "port to listen on")
	flag.StringVar(&server.Domain, "domain", "", "name that is validated")
	flag.StringVar(&server.Token, "token", "", "token of the challenge")
	flag.StringVar(&server.Key, "key", "", "answer to the challenge")
	flag.Parse()

	log.Fatal(server.Listen(klog.Background()))
}
