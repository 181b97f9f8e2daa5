// Serves the mock CSI driver of Kubernetes' end-to-end tests, which upstream has only as a library.
// The argument is the path of the socket. Each call that succeeds is printed.
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"k8s.io/kubernetes/test/e2e/storage/drivers/csi-test/mock/service"
)

func printCall(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	response, err := handle(ctx, request)
	if err == nil {
		fmt.Println(info.FullMethod, request)
	}
	return response, err
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: csi-mock-driver SOCKET")
	}
	listener, err := net.Listen("unix", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	driver := service.New(service.Config{DriverName: service.Name})
	server := grpc.NewServer(grpc.UnaryInterceptor(printCall))
	csi.RegisterIdentityServer(server, driver)
	csi.RegisterControllerServer(server, driver)
	csi.RegisterNodeServer(server, driver)
	log.Fatal(server.Serve(listener))
}
