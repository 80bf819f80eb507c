// Command load runs one round of the benchmark "deployed" with etcd's Go client, and prints its figures as lines of NAME=VALUE.
//
//	load [OPTION...] fill|steady|write|read|renew|connect ENDPOINT...
//
// The working directory has ca.crt, member.crt and member.key. A failed call ends the program.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	prefix      = "/registry/pods/"
	namespaces  = 200
	callTimeout = 15 * time.Second
)

var (
	objects    = flag.Int("objects", 50000, "the number of keys")
	valueBytes = flag.Int("bytes", 2048, "the size of a value")
	inFlight   = flag.Int("calls", 64, "calls in flight; for steady, writes per second, and as many reads")
	length     = flag.Duration("time", 5*time.Second, "the length of a round, except for fill")
)

func check[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// A client sends its calls to its endpoints in turn.
type client struct {
	*clientv3.Client
	value string
}

var security = sync.OnceValue(func() *tls.Config {
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(check(os.ReadFile("ca.crt")))
	return &tls.Config{RootCAs: authorities, Certificates: []tls.Certificate{check(tls.LoadX509KeyPair("member.crt", "member.key"))}}
})

// dial returns after a linearizable read for each endpoint.
func dial(endpoints ...string) client {
	c := client{Client: check(clientv3.New(clientv3.Config{Endpoints: endpoints, TLS: security(), Logger: zap.NewNop()}))}
	for range endpoints {
		within(func(ctx context.Context) { check(c.Get(ctx, "/health")) })
	}
	return c
}

func within(call func(context.Context)) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	call(ctx)
}

func name(object int) string {
	return fmt.Sprintf("%steam-%03d/pod-%08d", prefix, object%namespaces, object)
}

// write sends the transaction of Kubernetes' API server, with a condition that always holds.
func (c client) write(object int) {
	key := name(object)
	within(func(ctx context.Context) {
		check(c.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), ">", -1)).
			Then(clientv3.OpPut(key, c.value)).Else(clientv3.OpGet(key)).Commit())
	})
}

func (c client) read(object int) {
	within(func(ctx context.Context) {
		if check(c.Get(ctx, name(object))).Count != 1 {
			log.Fatalf("%s is missing", name(object))
		}
	})
}

// watch opens a connection and a watch on each member, as three API servers do. Its result waits until each has that many events.
func watch(endpoints []string) func(writes int) {
	counts := make([]atomic.Int64, len(endpoints))
	for i, endpoint := range endpoints {
		responses := dial(endpoint).Watch(context.Background(), prefix, clientv3.WithPrefix(), clientv3.WithPrevKV(), clientv3.WithCreatedNotify())
		<-responses
		go func() {
			for response := range responses {
				counts[i].Add(int64(len(response.Events)))
			}
			log.Fatalf("the watch on %s has ended", endpoint)
		}()
	}
	return func(writes int) {
		deadline := time.Now().Add(callTimeout)
		for i := range counts {
			for counts[i].Load() < int64(writes) {
				if time.Now().After(deadline) {
					log.Fatalf("the watch on %s has %d of %d events", endpoints[i], counts[i].Load(), writes)
				}
				time.Sleep(time.Millisecond)
			}
		}
	}
}

// A round collects the durations of its calls.
type round struct {
	start     time.Time
	running   sync.WaitGroup
	mutex     sync.Mutex
	durations []time.Duration
}

func (r *round) isOver() bool { return time.Since(r.start) >= *length }

func (r *round) measure(call func()) {
	begun := time.Now()
	call()
	took := time.Since(begun)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.durations = append(r.durations, took)
}

// repeat keeps a fixed number of calls in flight. Each caller has a number.
func (r *round) repeat(call func(caller int)) {
	for caller := range *inFlight {
		r.running.Go(func() {
			for !r.isOver() {
				r.measure(func() { call(caller) })
			}
		})
	}
}

// arrive starts calls at random times, whether or not the earlier ones are answered.
func (r *round) arrive(call func()) {
	r.running.Go(func() {
		for next := r.start; !r.isOver(); next = next.Add(time.Duration(rand.ExpFloat64() * float64(time.Second) / float64(*inFlight))) {
			time.Sleep(time.Until(next))
			r.running.Go(call)
		}
	})
}

func (r *round) fill(c client) {
	var taken atomic.Int64
	for range *inFlight {
		r.running.Go(func() {
			for count := int(taken.Add(1)); count <= *objects; count = int(taken.Add(1)) {
				r.measure(func() { c.write(count - 1) })
			}
		})
	}
}

func (r *round) print() {
	slices.Sort(r.durations)
	millis := func(percent int) float64 { return r.durations[len(r.durations)*percent/100].Seconds() * 1000 }
	fmt.Printf("rate=%f\nmedian=%f\np99=%f\n", float64(len(r.durations))/time.Since(r.start).Seconds(), millis(50), millis(99))
}

func randomText(size int) string {
	var text strings.Builder
	for range size {
		text.WriteByte(byte(rand.Uint32()))
	}
	return text.String()
}

func main() {
	flag.Parse()
	if flag.NArg() < 2 {
		log.Fatal("usage: load [OPTION...] fill|steady|write|read|renew|connect ENDPOINT...")
	}
	load, endpoints := flag.Arg(0), flag.Args()[1:]
	c := dial(endpoints...)
	c.value = randomText(*valueBytes)
	second := dial(endpoints...)
	go func() {
		for range time.Tick(time.Second) {
			within(func(ctx context.Context) { check(second.Put(ctx, "/second", "client")) })
		}
	}()
	awaitEvents := func(int) {}
	if load == "steady" || load == "write" {
		awaitEvents = watch(endpoints)
	}
	r := round{start: time.Now()}
	switch load {
	case "fill":
		r.fill(c)
	case "steady":
		r.arrive(func() { r.measure(func() { c.write(rand.IntN(*objects)) }) })
		r.arrive(func() { c.read(rand.IntN(*objects)) })
	case "write":
		r.repeat(func(int) { c.write(rand.IntN(*objects)) })
	case "read":
		r.repeat(func(int) { c.read(rand.IntN(*objects)) })
	case "renew":
		leases := make([]clientv3.LeaseID, *inFlight)
		for i := range leases {
			within(func(ctx context.Context) { leases[i] = check(c.Grant(ctx, 60)).ID })
		}
		r.start = time.Now()
		r.repeat(func(caller int) { within(func(ctx context.Context) { check(c.KeepAliveOnce(ctx, leases[caller])) }) })
	case "connect":
		r.repeat(func(caller int) { dial(endpoints[caller%len(endpoints)]).Close() })
	default:
		log.Fatalf("there is no load %q", load)
	}
	r.running.Wait()
	awaitEvents(len(r.durations))
	r.print()
}
