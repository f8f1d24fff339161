package uitest

import (
	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/verdict"
)

func connectors(p inspect.Connectors) *inspect.List {
	const first, second = "connect-1:8083", "connect-2:8083"
	archive := inspect.Connector{
		Connector: connect.Connector{
			Name: "archive", Type: "sink", State: connect.Paused, Worker: first,
			Tasks: []connect.Task{{State: connect.Paused, Worker: first}},
			Config: map[string]string{
				"name": "archive", "connector.class": "io.confluent.connect.jdbc.JdbcSinkConnector", "connection.user": "app",
				"connection.password": connect.Hidden, "topics": "orders",
			},
		},
		Verdict: verdict.Verdict{State: verdict.ConnectorPaused, Group: "connect-archive", Lag: 8410, Tasks: []verdict.TaskVerdict{{
			State: verdict.ConnectorPaused, Worker: first, Lag: 8410,
			Partitions: []admin.TopicPartition{{Topic: "orders"}, {Topic: "orders", Partition: 1}},
		}}},
		Topics: []string{"orders"},
	}

	const problem = "ConnectException: connection refused"
	inventory := inspect.Connector{
		Connector: connect.Connector{
			Name: "inventory", Type: "source", State: connect.Running, Worker: first,
			Tasks: []connect.Task{{State: connect.Running, Worker: first}, {ID: 1, State: connect.Failed, Worker: second, Trace: problem}},
			Config: map[string]string{
				"name": "inventory", "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
				"database.password": "${file:/etc/db.properties:password}", "tasks.max": "2",
			},
		},
		Verdict: verdict.Verdict{State: verdict.ConnectorTaskFailed, Problem: problem, Lag: -1, Tasks: []verdict.TaskVerdict{
			{State: verdict.ConnectorRunning, Worker: first, Lag: -1}, {ID: 1, State: verdict.ConnectorFailed, Worker: second, Lag: -1},
		}},
	}
	return p.List([]inspect.Connector{archive, inventory})
}

func connectorProgress(name string) *inspect.List {
	progress := inspect.Progress{Offsets: []connect.Offset{{Partition: "orders/0", Offset: "1200"}, {Partition: "orders/1", Offset: "980"}}}
	if name == "inventory" {
		progress = inspect.Progress{
			Topics:  []string{"payments"},
			Offsets: []connect.Offset{{Partition: "server=db", Offset: "lsn=24023128"}},
		}
	}
	return &inspect.List{Rows: []inspect.Row{{ID: name, Value: progress}}}
}
