// The first phases of bench:cluster for SwarmKit, with its default settings. Each manager is a
// process; this process holds the agents, whose tasks start at once. ../swarmkit.ts builds it
// inside a clone of SwarmKit, and reads the JSON that it prints.
package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	gogo "github.com/gogo/protobuf/types"
	runtime "github.com/moby/swarmkit/v2/agent/exec"
	"github.com/moby/swarmkit/v2/api"
	"github.com/moby/swarmkit/v2/node"
	"github.com/sirupsen/logrus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
)

const (
	joinsAtOnce   = 32
	quietServices = 100
	singleEvery   = 200 * time.Millisecond
	bound         = 10 * time.Minute
	// USER_HZ is 100.
	msPerTick = 10
)

var (
	folder      = flag.String("folder", "", "for the managers' state")
	agentFolder = flag.String("agent-folder", "", "for the agents' state, best in memory")
	subnet      = flag.String("subnet", "", "three bytes of the managers' addresses")
	managers    = flag.Int("managers", 3, "")
	agents      = flag.Int("agents", 1000, "")
	services    = flag.Int("services", 10, "")
	replicas    = flag.Int("replicas", 1000, "of each service")
	asManager   = flag.Int("as-manager", 0, "runs only the manager of this number")
	joinToken   = flag.String("token", "", "for -as-manager")

	ctx     = context.Background()
	started atomic.Int64
)

// Figures has the fields of Figures in ../figures.ts.
type Figures struct {
	JoinCPUMs  float64   `json:"joinCpuMs"`
	BurstCPUMs float64   `json:"burstCpuMs"`
	LeaderMiB  float64   `json:"leaderMiB"`
	BurstMs    []float64 `json:"burstMs"`
	AmongMs    []float64 `json:"amongMs"`
	QuietMs    []float64 `json:"quietMs"`
}

type executor struct{ hostname string }

func (e executor) Describe(context.Context) (*api.NodeDescription, error) {
	resources := &api.Resources{NanoCPUs: 4e9, MemoryBytes: 8 << 30}
	return &api.NodeDescription{Hostname: e.hostname, Resources: resources}, nil
}
func (executor) Configure(context.Context, *api.Node) error         { return nil }
func (executor) SetNetworkBootstrapKeys([]*api.EncryptionKey) error { return nil }
func (executor) Controller(*api.Task) (runtime.Controller, error)   { return container{}, nil }

type container struct{}

func (container) Update(context.Context, *api.Task) error { return nil }
func (container) Prepare(context.Context) error           { return nil }
func (container) Start(context.Context) error             { started.Add(1); return nil }
func (container) Wait(life context.Context) error         { <-life.Done(); return life.Err() }
func (container) Shutdown(context.Context) error          { return nil }
func (container) Terminate(context.Context) error         { return nil }
func (container) Remove(context.Context) error            { return nil }
func (container) Close() error                            { return nil }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func until(what string, pause time.Duration, isDone func() bool) {
	for deadline := time.Now().Add(bound); !isDone(); time.Sleep(pause) {
		if time.Now().After(deadline) {
			panic("waited in vain until " + what)
		}
	}
}

func addressOf(manager int) string { return fmt.Sprintf("%s.%d:2377", *subnet, manager) }
func socketOf(manager int) string  { return filepath.Join(*folder, fmt.Sprintf("%d.sock", manager)) }

func startNode(parent string, config node.Config) {
	config.StateDir = filepath.Join(parent, config.Hostname)
	config.Executor = executor{config.Hostname}
	if config.JoinToken != "" {
		config.JoinAddr = addressOf(1)
	}
	one := must(node.New(&config))
	check(one.Start(ctx))
	select {
	case <-one.Ready():
	case <-time.After(bound):
		panic(config.Hostname + " did not get ready")
	}
}

func runManager(number int) {
	startNode(*folder, node.Config{
		Hostname:           fmt.Sprintf("manager-%d", number),
		JoinToken:          *joinToken,
		ListenControlAPI:   socketOf(number),
		ListenRemoteAPI:    addressOf(number),
		AdvertiseRemoteAPI: addressOf(number),
		Availability:       api.NodeAvailabilityDrain,
	})
	fmt.Println("ready")
	select {}
}

// Returns its pid. It ends with this process.
func spawnManager(number int, token string) int {
	args := append(os.Args[1:], "-as-manager", strconv.Itoa(number), "-token", token)
	child := exec.Command(os.Args[0], args...)
	child.Stderr = os.Stderr
	child.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	output := must(child.StdoutPipe())
	check(child.Start())
	must(output.Read(make([]byte, 1)))
	return child.Process.Pid
}

func usageOf(pid int) (cpuMs, rssMiB float64) {
	fields := strings.Fields(string(must(os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)))))
	number := func(at int) float64 { return must(strconv.ParseFloat(fields[at], 64)) }
	return (number(13) + number(14)) * msPerTick, number(23) * float64(os.Getpagesize()) / (1 << 20)
}

func joinAgents(token string) {
	for first := 0; first < *agents; first += joinsAtOnce {
		var wave sync.WaitGroup
		for number := first; number < min(first+joinsAtOnce, *agents); number++ {
			wave.Add(1)
			go func(hostname string) {
				defer wave.Done()
				startNode(*agentFolder, node.Config{Hostname: hostname, JoinToken: token})
			}(fmt.Sprintf("agent-%d", number))
		}
		wave.Wait()
	}
}

// When each service was requested, by its id.
type requests map[string]time.Time

func (r requests) create(control api.ControlClient, name string, replicas int) {
	image := &api.ContainerSpec{Image: "fake/fast:1", Env: []string{"GREETING=hello"}}
	reserved := &api.Resources{NanoCPUs: 1e6, MemoryBytes: 4 << 20}
	spec := &api.ServiceSpec{
		Annotations: api.Annotations{Name: name},
		Task: api.TaskSpec{
			Runtime:   &api.TaskSpec_Container{Container: image},
			Resources: &api.ResourceRequirements{Reservations: reserved},
		},
		Mode: &api.ServiceSpec_Replicated{
			Replicated: &api.ReplicatedService{Replicas: uint64(replicas)},
		},
	}
	now := time.Now()
	r[must(control.CreateService(ctx, &api.CreateServiceRequest{Spec: spec})).Service.ID] = now
}

// From the request until the leader began to write each task's RUNNING.
func (r requests) times(control api.ControlClient, tasks int) (ms []float64) {
	filters := &api.ListTasksRequest_Filters{}
	for id := range r {
		filters.ServiceIDs = append(filters.ServiceIDs, id)
	}
	until("all tasks are RUNNING", time.Second, func() bool {
		ms = nil
		for _, task := range must(control.ListTasks(ctx, &api.ListTasksRequest{Filters: filters})).Tasks {
			if task.Status.State == api.TaskStateRunning {
				took := must(gogo.TimestampFromProto(task.Status.AppliedAt)).Sub(r[task.ServiceID])
				ms = append(ms, float64(took.Milliseconds()))
			}
		}
		return len(ms) >= tasks
	})
	slices.Sort(ms)
	return ms
}

// Waits for the agents, and then for their reports, which the leader collects for 100 ms.
func untilStarted(tasks int) {
	until("the agents have started all tasks", 10*time.Millisecond, func() bool {
		return started.Load() >= int64(tasks)
	})
	time.Sleep(singleEvery)
}

func measure(control api.ControlClient, leader int, token string) (figures Figures) {
	fmt.Fprintln(os.Stderr, "SwarmKit: agents join")
	idleMs, _ := usageOf(leader)
	joinAgents(token)
	joinedMs, _ := usageOf(leader)
	figures.JoinCPUMs = joinedMs - idleMs

	fmt.Fprintln(os.Stderr, "SwarmKit: tasks start")
	tasks := *services * *replicas
	large, among, quiet := requests{}, requests{}, requests{}
	for len(large) < *services {
		large.create(control, fmt.Sprintf("burst-%d", len(large)), *replicas)
	}
	until("the burst has started", singleEvery, func() bool {
		isOver := started.Load() >= int64(tasks)
		among.create(control, fmt.Sprintf("single-%d", len(among)), 1)
		return isOver
	})
	untilStarted(tasks + len(among))
	// Before the lists, which cost the leader much.
	cpuMs, rssMiB := usageOf(leader)
	figures.BurstCPUMs, figures.LeaderMiB = cpuMs-joinedMs, rssMiB
	figures.BurstMs = large.times(control, tasks)
	figures.AmongMs = among.times(control, len(among))

	for len(quiet) < quietServices {
		quiet.create(control, fmt.Sprintf("quiet-%d", len(quiet)), 1)
		untilStarted(tasks + len(among) + len(quiet))
	}
	figures.QuietMs = quiet.times(control, len(quiet))
	return figures
}

func main() {
	flag.Parse()
	logrus.SetLevel(logrus.FatalLevel)
	if *asManager > 0 {
		runManager(*asManager)
	}
	leader := spawnManager(1, "")
	control := api.NewControlClient(must(grpc.Dial("unix://"+socketOf(1),
		// The socket speaks TLS, but it is our own child's.
		grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{InsecureSkipVerify: true})),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(1<<30)))))
	tokens := must(control.ListClusters(ctx, &api.ListClustersRequest{})).Clusters[0].RootCA.JoinTokens
	for number := 2; number <= *managers; number++ {
		spawnManager(number, tokens.Manager)
	}
	figures := measure(control, leader, tokens.Worker)
	for _, one := range must(control.ListNodes(ctx, &api.ListNodesRequest{})).Nodes {
		if one.ManagerStatus != nil && one.ManagerStatus.Leader && one.ManagerStatus.Addr != addressOf(1) {
			panic("the leader has changed, so the figures are not the leader's")
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(figures))
}
