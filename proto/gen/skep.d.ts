import * as $protobuf from "protobufjs/minimal.js";
import Long = require("long");

export namespace skep {

    namespace v1 {

        interface IAttachNetworkRequest extends skep.v1.AttachNetworkRequest.$Properties {
        }

        class AttachNetworkRequest {

            constructor(properties?: skep.v1.AttachNetworkRequest.$Properties);

            $unknowns?: Uint8Array[];

            network: string;

            containerId: string;

            addresses: string[];

            aliases: string[];

            containerName: string;

            nodeId: string;

            static encode(message: skep.v1.AttachNetworkRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AttachNetworkRequest & skep.v1.AttachNetworkRequest.$Shape;
        }

        namespace AttachNetworkRequest {

            interface $Properties {

                network?: (string|null);

                containerId?: (string|null);

                addresses?: (string[]|null);

                aliases?: (string[]|null);

                containerName?: (string|null);

                nodeId?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AttachNetworkRequest.$Properties;
        }

        interface IAttachNetworkResponse extends skep.v1.AttachNetworkResponse.$Properties {
        }

        class AttachNetworkResponse {

            constructor(properties?: skep.v1.AttachNetworkResponse.$Properties);

            $unknowns?: Uint8Array[];

            taskId: string;

            attachment?: (skep.v1.NetworkAttachment.$Properties|null);

            static encode(message: skep.v1.AttachNetworkResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AttachNetworkResponse & skep.v1.AttachNetworkResponse.$Shape;
        }

        namespace AttachNetworkResponse {

            interface $Properties {

                taskId?: (string|null);

                attachment?: (skep.v1.NetworkAttachment.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AttachNetworkResponse.$Properties;
        }

        interface IDetachNetworkRequest extends skep.v1.DetachNetworkRequest.$Properties {
        }

        class DetachNetworkRequest {

            constructor(properties?: skep.v1.DetachNetworkRequest.$Properties);

            $unknowns?: Uint8Array[];

            taskId: string;

            nodeId: string;

            static encode(message: skep.v1.DetachNetworkRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.DetachNetworkRequest & skep.v1.DetachNetworkRequest.$Shape;
        }

        namespace DetachNetworkRequest {

            interface $Properties {

                taskId?: (string|null);

                nodeId?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.DetachNetworkRequest.$Properties;
        }

        interface IDetachNetworkResponse extends skep.v1.DetachNetworkResponse.$Properties {
        }

        class DetachNetworkResponse {

            constructor(properties?: skep.v1.DetachNetworkResponse.$Properties);

            $unknowns?: Uint8Array[];

            static encode(message: skep.v1.DetachNetworkResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.DetachNetworkResponse & skep.v1.DetachNetworkResponse.$Shape;
        }

        namespace DetachNetworkResponse {

            interface $Properties {

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.DetachNetworkResponse.$Properties;
        }

        interface INameAttachmentRequest extends skep.v1.NameAttachmentRequest.$Properties {
        }

        class NameAttachmentRequest {

            constructor(properties?: skep.v1.NameAttachmentRequest.$Properties);

            $unknowns?: Uint8Array[];

            taskId: string;

            nodeId: string;

            aliases: string[];

            static encode(message: skep.v1.NameAttachmentRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NameAttachmentRequest & skep.v1.NameAttachmentRequest.$Shape;
        }

        namespace NameAttachmentRequest {

            interface $Properties {

                taskId?: (string|null);

                nodeId?: (string|null);

                aliases?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NameAttachmentRequest.$Properties;
        }

        interface INameAttachmentResponse extends skep.v1.NameAttachmentResponse.$Properties {
        }

        class NameAttachmentResponse {

            constructor(properties?: skep.v1.NameAttachmentResponse.$Properties);

            $unknowns?: Uint8Array[];

            static encode(message: skep.v1.NameAttachmentResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NameAttachmentResponse & skep.v1.NameAttachmentResponse.$Shape;
        }

        namespace NameAttachmentResponse {

            interface $Properties {

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NameAttachmentResponse.$Properties;
        }

        interface IMeta extends skep.v1.Meta.$Properties {
        }

        class Meta {

            constructor(properties?: skep.v1.Meta.$Properties);

            $unknowns?: Uint8Array[];

            versionIndex: number;

            createdMs: number;

            updatedMs: number;

            static encode(message: skep.v1.Meta.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Meta & skep.v1.Meta.$Shape;
        }

        namespace Meta {

            interface $Properties {

                versionIndex?: (number|null);

                createdMs?: (number|null);

                updatedMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Meta.$Properties;
        }

        interface IGenericResource extends skep.v1.GenericResource.$Properties {
        }

        class GenericResource {

            constructor(properties?: skep.v1.GenericResource.$Properties);

            $unknowns?: Uint8Array[];

            kind: string;

            value: string;

            count: number;

            static encode(message: skep.v1.GenericResource.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.GenericResource & skep.v1.GenericResource.$Shape;
        }

        namespace GenericResource {

            interface $Properties {

                kind?: (string|null);

                value?: (string|null);

                count?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.GenericResource.$Properties;
        }

        interface IResources extends skep.v1.Resources.$Properties {
        }

        class Resources {

            constructor(properties?: skep.v1.Resources.$Properties);

            $unknowns?: Uint8Array[];

            nanoCpus: number;

            memoryBytes: number;

            generic: skep.v1.GenericResource.$Properties[];

            static encode(message: skep.v1.Resources.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Resources & skep.v1.Resources.$Shape;
        }

        namespace Resources {

            interface $Properties {

                nanoCpus?: (number|null);

                memoryBytes?: (number|null);

                generic?: (skep.v1.GenericResource.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Resources.$Properties;
        }

        interface IPlugin extends skep.v1.Plugin.$Properties {
        }

        class Plugin {

            constructor(properties?: skep.v1.Plugin.$Properties);

            $unknowns?: Uint8Array[];

            type: string;

            name: string;

            static encode(message: skep.v1.Plugin.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Plugin & skep.v1.Plugin.$Shape;
        }

        namespace Plugin {

            interface $Properties {

                type?: (string|null);

                name?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Plugin.$Properties;
        }

        interface INodeDevices extends skep.v1.NodeDevices.$Properties {
        }

        class NodeDevices {

            constructor(properties?: skep.v1.NodeDevices.$Properties);

            $unknowns?: Uint8Array[];

            paths: string[];

            unlistedFolders: string[];

            missingPaths: string[];

            hasCdi: boolean;

            cdi: string[];

            runtimes: string[];

            static encode(message: skep.v1.NodeDevices.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NodeDevices & skep.v1.NodeDevices.$Shape;
        }

        namespace NodeDevices {

            interface $Properties {

                paths?: (string[]|null);

                unlistedFolders?: (string[]|null);

                missingPaths?: (string[]|null);

                hasCdi?: (boolean|null);

                cdi?: (string[]|null);

                runtimes?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NodeDevices.$Properties;
        }

        interface INodeDescription extends skep.v1.NodeDescription.$Properties {
        }

        class NodeDescription {

            constructor(properties?: skep.v1.NodeDescription.$Properties);

            $unknowns?: Uint8Array[];

            hostname: string;

            os: string;

            architecture: string;

            resources?: (skep.v1.Resources.$Properties|null);

            engineVersion: string;

            engineLabels: { [k: string]: string };

            plugins: skep.v1.Plugin.$Properties[];

            tlsTrustRootPem: Uint8Array;

            tlsCertIssuerSubject: Uint8Array;

            tlsCertIssuerPublicKey: Uint8Array;

            runtime: string;

            skepVersion: string;

            engineId: string;

            metricsAddr: string;

            networkHost: string;

            wireguardPublicKey: Uint8Array;

            wireguardPort: number;

            wireguardNextPublicKey: Uint8Array;

            wireguardNextPort: number;

            networkHostSecret: string;

            hostNetworks: string[];

            devices?: (skep.v1.NodeDevices.$Properties|null);

            static encode(message: skep.v1.NodeDescription.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NodeDescription & skep.v1.NodeDescription.$Shape;
        }

        namespace NodeDescription {

            interface $Properties {

                hostname?: (string|null);

                os?: (string|null);

                architecture?: (string|null);

                resources?: (skep.v1.Resources.$Properties|null);

                engineVersion?: (string|null);

                engineLabels?: ({ [k: string]: string }|null);

                plugins?: (skep.v1.Plugin.$Properties[]|null);

                tlsTrustRootPem?: (Uint8Array|null);

                tlsCertIssuerSubject?: (Uint8Array|null);

                tlsCertIssuerPublicKey?: (Uint8Array|null);

                runtime?: (string|null);

                skepVersion?: (string|null);

                engineId?: (string|null);

                metricsAddr?: (string|null);

                networkHost?: (string|null);

                wireguardPublicKey?: (Uint8Array|null);

                wireguardPort?: (number|null);

                wireguardNextPublicKey?: (Uint8Array|null);

                wireguardNextPort?: (number|null);

                networkHostSecret?: (string|null);

                hostNetworks?: (string[]|null);

                devices?: (skep.v1.NodeDevices.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NodeDescription.$Properties;
        }

        interface INodeStatus extends skep.v1.NodeStatus.$Properties {
        }

        class NodeStatus {

            constructor(properties?: skep.v1.NodeStatus.$Properties);

            $unknowns?: Uint8Array[];

            state: string;

            message: string;

            addr: string;

            dataAddr: string;

            reasonJson: Uint8Array;

            sickness: string;

            witness: string;

            static encode(message: skep.v1.NodeStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NodeStatus & skep.v1.NodeStatus.$Shape;
        }

        namespace NodeStatus {

            interface $Properties {

                state?: (string|null);

                message?: (string|null);

                addr?: (string|null);

                dataAddr?: (string|null);

                reasonJson?: (Uint8Array|null);

                sickness?: (string|null);

                witness?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NodeStatus.$Properties;
        }

        interface IManagerStatus extends skep.v1.ManagerStatus.$Properties {
        }

        class ManagerStatus {

            constructor(properties?: skep.v1.ManagerStatus.$Properties);

            $unknowns?: Uint8Array[];

            raftId: number;

            addr: string;

            static encode(message: skep.v1.ManagerStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ManagerStatus & skep.v1.ManagerStatus.$Shape;
        }

        namespace ManagerStatus {

            interface $Properties {

                raftId?: (number|null);

                addr?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ManagerStatus.$Properties;
        }

        interface INode extends skep.v1.Node.$Properties {
        }

        class Node {

            constructor(properties?: skep.v1.Node.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            specJson: Uint8Array;

            description?: (skep.v1.NodeDescription.$Properties|null);

            status?: (skep.v1.NodeStatus.$Properties|null);

            role: string;

            membership: string;

            manager?: (skep.v1.ManagerStatus.$Properties|null);

            certificatePem: Uint8Array;

            downSinceMs: number;

            attachments: skep.v1.NetworkAttachment.$Properties[];

            specSince?: (number|null);

            awaitedUntilMs: number;

            heardRestoreMs: number;

            static encode(message: skep.v1.Node.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Node & skep.v1.Node.$Shape;
        }

        namespace Node {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                specJson?: (Uint8Array|null);

                description?: (skep.v1.NodeDescription.$Properties|null);

                status?: (skep.v1.NodeStatus.$Properties|null);

                role?: (string|null);

                membership?: (string|null);

                manager?: (skep.v1.ManagerStatus.$Properties|null);

                certificatePem?: (Uint8Array|null);

                downSinceMs?: (number|null);

                attachments?: (skep.v1.NetworkAttachment.$Properties[]|null);

                specSince?: (number|null);

                awaitedUntilMs?: (number|null);

                heardRestoreMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Node.$Properties;
        }

        interface IUpdateStatus extends skep.v1.UpdateStatus.$Properties {
        }

        class UpdateStatus {

            constructor(properties?: skep.v1.UpdateStatus.$Properties);

            $unknowns?: Uint8Array[];

            state: string;

            startedMs: number;

            completedMs: number;

            message: string;

            reasonJson: Uint8Array;

            requestsJson: Uint8Array;

            static encode(message: skep.v1.UpdateStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.UpdateStatus & skep.v1.UpdateStatus.$Shape;
        }

        namespace UpdateStatus {

            interface $Properties {

                state?: (string|null);

                startedMs?: (number|null);

                completedMs?: (number|null);

                message?: (string|null);

                reasonJson?: (Uint8Array|null);

                requestsJson?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.UpdateStatus.$Properties;
        }

        interface IPortConfig extends skep.v1.PortConfig.$Properties {
        }

        class PortConfig {

            constructor(properties?: skep.v1.PortConfig.$Properties);

            $unknowns?: Uint8Array[];

            name: string;

            protocol: string;

            targetPort: number;

            publishedPort: number;

            publishMode: string;

            static encode(message: skep.v1.PortConfig.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.PortConfig & skep.v1.PortConfig.$Shape;
        }

        namespace PortConfig {

            interface $Properties {

                name?: (string|null);

                protocol?: (string|null);

                targetPort?: (number|null);

                publishedPort?: (number|null);

                publishMode?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.PortConfig.$Properties;
        }

        interface IVirtualIp extends skep.v1.VirtualIp.$Properties {
        }

        class VirtualIp {

            constructor(properties?: skep.v1.VirtualIp.$Properties);

            $unknowns?: Uint8Array[];

            networkId: string;

            addr: string;

            static encode(message: skep.v1.VirtualIp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.VirtualIp & skep.v1.VirtualIp.$Shape;
        }

        namespace VirtualIp {

            interface $Properties {

                networkId?: (string|null);

                addr?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.VirtualIp.$Properties;
        }

        interface IEndpoint extends skep.v1.Endpoint.$Properties {
        }

        class Endpoint {

            constructor(properties?: skep.v1.Endpoint.$Properties);

            $unknowns?: Uint8Array[];

            specJson: Uint8Array;

            ports: skep.v1.PortConfig.$Properties[];

            virtualIps: skep.v1.VirtualIp.$Properties[];

            static encode(message: skep.v1.Endpoint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Endpoint & skep.v1.Endpoint.$Shape;
        }

        namespace Endpoint {

            interface $Properties {

                specJson?: (Uint8Array|null);

                ports?: (skep.v1.PortConfig.$Properties[]|null);

                virtualIps?: (skep.v1.VirtualIp.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Endpoint.$Properties;
        }

        interface IJobRun extends skep.v1.JobRun.$Properties {
        }

        class JobRun {

            constructor(properties?: skep.v1.JobRun.$Properties);

            $unknowns?: Uint8Array[];

            tickMs: number;

            startedMs: number;

            endedMs: number;

            result: string;

            static encode(message: skep.v1.JobRun.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.JobRun & skep.v1.JobRun.$Shape;
        }

        namespace JobRun {

            interface $Properties {

                tickMs?: (number|null);

                startedMs?: (number|null);

                endedMs?: (number|null);

                result?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.JobRun.$Properties;
        }

        interface IJobSchedule extends skep.v1.JobSchedule.$Properties {
        }

        class JobSchedule {

            constructor(properties?: skep.v1.JobSchedule.$Properties);

            $unknowns?: Uint8Array[];

            nextMs: number;

            decidedMs: number;

            paused: boolean;

            lastSuccessMs: number;

            runs: skep.v1.JobRun.$Properties[];

            static encode(message: skep.v1.JobSchedule.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.JobSchedule & skep.v1.JobSchedule.$Shape;
        }

        namespace JobSchedule {

            interface $Properties {

                nextMs?: (number|null);

                decidedMs?: (number|null);

                paused?: (boolean|null);

                lastSuccessMs?: (number|null);

                runs?: (skep.v1.JobRun.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.JobSchedule.$Properties;
        }

        interface IService extends skep.v1.Service.$Properties {
        }

        class Service {

            constructor(properties?: skep.v1.Service.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            specJson: Uint8Array;

            specVersion: number;

            previousSpecJson: Uint8Array;

            previousSpecVersion: number;

            endpoint?: (skep.v1.Endpoint.$Properties|null);

            updateStatus?: (skep.v1.UpdateStatus.$Properties|null);

            jobIteration?: (number|null);

            jobLastExecutionMs: number;

            registryAuth: Uint8Array;

            previousRegistryAuth: Uint8Array;

            specSince?: (number|null);

            history: number[];

            canary?: (skep.v1.Canary.$Properties|null);

            schedule?: (skep.v1.JobSchedule.$Properties|null);

            rebalance?: (skep.v1.Rebalance.$Properties|null);

            waitsFor: string;

            unmetJson: Uint8Array;

            hold?: (skep.v1.Hold.$Properties|null);

            completed: number[];

            spentVersion: number;

            scale?: (skep.v1.Scale.$Properties|null);

            httpPlaces: string[];

            hasAuthExceptions: boolean;

            migration?: (skep.v1.Migration.$Properties|null);

            stoppedMs: number;

            hasUncheckedVolumes: boolean;

            files: string[];

            imageVolumes: skep.v1.ImageVolumes.$Properties[];

            owner: string;

            confined: string[];

            fileReplicas?: (number|null);

            ranImages: skep.v1.RanImage.$Properties[];

            privatePorts: string[];

            static encode(message: skep.v1.Service.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Service & skep.v1.Service.$Shape;
        }

        namespace Service {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                specJson?: (Uint8Array|null);

                specVersion?: (number|null);

                previousSpecJson?: (Uint8Array|null);

                previousSpecVersion?: (number|null);

                endpoint?: (skep.v1.Endpoint.$Properties|null);

                updateStatus?: (skep.v1.UpdateStatus.$Properties|null);

                jobIteration?: (number|null);

                jobLastExecutionMs?: (number|null);

                registryAuth?: (Uint8Array|null);

                previousRegistryAuth?: (Uint8Array|null);

                specSince?: (number|null);

                history?: (number[]|null);

                canary?: (skep.v1.Canary.$Properties|null);

                schedule?: (skep.v1.JobSchedule.$Properties|null);

                rebalance?: (skep.v1.Rebalance.$Properties|null);

                waitsFor?: (string|null);

                unmetJson?: (Uint8Array|null);

                hold?: (skep.v1.Hold.$Properties|null);

                completed?: (number[]|null);

                spentVersion?: (number|null);

                scale?: (skep.v1.Scale.$Properties|null);

                httpPlaces?: (string[]|null);

                hasAuthExceptions?: (boolean|null);

                migration?: (skep.v1.Migration.$Properties|null);

                stoppedMs?: (number|null);

                hasUncheckedVolumes?: (boolean|null);

                files?: (string[]|null);

                imageVolumes?: (skep.v1.ImageVolumes.$Properties[]|null);

                owner?: (string|null);

                confined?: (string[]|null);

                fileReplicas?: (number|null);

                ranImages?: (skep.v1.RanImage.$Properties[]|null);

                privatePorts?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Service.$Properties;
        }

        interface IRanImage extends skep.v1.RanImage.$Properties {
        }

        class RanImage {

            constructor(properties?: skep.v1.RanImage.$Properties);

            $unknowns?: Uint8Array[];

            specVersion: number;

            image: string;

            static encode(message: skep.v1.RanImage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RanImage & skep.v1.RanImage.$Shape;
        }

        namespace RanImage {

            interface $Properties {

                specVersion?: (number|null);

                image?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RanImage.$Properties;
        }

        interface IMigration extends skep.v1.Migration.$Properties {
        }

        class Migration {

            constructor(properties?: skep.v1.Migration.$Properties);

            $unknowns?: Uint8Array[];

            swarmId: string;

            swarmDigest: string;

            stage: string;

            heading: string;

            way: string;

            places: skep.v1.MigrationPlace.$Properties[];

            skepDigest: string;

            static encode(message: skep.v1.Migration.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Migration & skep.v1.Migration.$Shape;
        }

        namespace Migration {

            interface $Properties {

                swarmId?: (string|null);

                swarmDigest?: (string|null);

                stage?: (string|null);

                heading?: (string|null);

                way?: (string|null);

                places?: (skep.v1.MigrationPlace.$Properties[]|null);

                skepDigest?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Migration.$Properties;
        }

        interface IMigrationPlace extends skep.v1.MigrationPlace.$Properties {
        }

        class MigrationPlace {

            constructor(properties?: skep.v1.MigrationPlace.$Properties);

            $unknowns?: Uint8Array[];

            slot: number;

            nodeId: string;

            volumes: skep.v1.KeptVolume.$Properties[];

            hostname: string;

            static encode(message: skep.v1.MigrationPlace.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.MigrationPlace & skep.v1.MigrationPlace.$Shape;
        }

        namespace MigrationPlace {

            interface $Properties {

                slot?: (number|null);

                nodeId?: (string|null);

                volumes?: (skep.v1.KeptVolume.$Properties[]|null);

                hostname?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.MigrationPlace.$Properties;
        }

        interface IKeptVolume extends skep.v1.KeptVolume.$Properties {
        }

        class KeptVolume {

            constructor(properties?: skep.v1.KeptVolume.$Properties);

            $unknowns?: Uint8Array[];

            target: string;

            name: string;

            static encode(message: skep.v1.KeptVolume.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.KeptVolume & skep.v1.KeptVolume.$Shape;
        }

        namespace KeptVolume {

            interface $Properties {

                target?: (string|null);

                name?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.KeptVolume.$Properties;
        }

        interface IHold extends skep.v1.Hold.$Properties {
        }

        class Hold {

            constructor(properties?: skep.v1.Hold.$Properties);

            $unknowns?: Uint8Array[];

            sinceMs: number;

            reason: string;

            isIdle: boolean;

            expectsUpdates: boolean;

            isStuck: boolean;

            hasNewPorts: boolean;

            settledIndex: number;

            attempts: string[];

            endsWithAttempts: boolean;

            isLeaving: boolean;

            unmetJson: Uint8Array;

            static encode(message: skep.v1.Hold.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Hold & skep.v1.Hold.$Shape;
        }

        namespace Hold {

            interface $Properties {

                sinceMs?: (number|null);

                reason?: (string|null);

                isIdle?: (boolean|null);

                expectsUpdates?: (boolean|null);

                isStuck?: (boolean|null);

                hasNewPorts?: (boolean|null);

                settledIndex?: (number|null);

                attempts?: (string[]|null);

                endsWithAttempts?: (boolean|null);

                isLeaving?: (boolean|null);

                unmetJson?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Hold.$Properties;
        }

        interface IScale extends skep.v1.Scale.$Properties {
        }

        class Scale {

            constructor(properties?: skep.v1.Scale.$Properties);

            $unknowns?: Uint8Array[];

            replicas: number;

            isPinned: boolean;

            sinceMs: number;

            reason: string;

            static encode(message: skep.v1.Scale.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Scale & skep.v1.Scale.$Shape;
        }

        namespace Scale {

            interface $Properties {

                replicas?: (number|null);

                isPinned?: (boolean|null);

                sinceMs?: (number|null);

                reason?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Scale.$Properties;
        }

        interface IRebalance extends skep.v1.Rebalance.$Properties {
        }

        class Rebalance {

            constructor(properties?: skep.v1.Rebalance.$Properties);

            $unknowns?: Uint8Array[];

            state: string;

            startedMs: number;

            moved: number;

            message: string;

            chosen?: (skep.v1.ChosenMoves.$Properties|null);

            static encode(message: skep.v1.Rebalance.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Rebalance & skep.v1.Rebalance.$Shape;
        }

        namespace Rebalance {

            interface $Properties {

                state?: (string|null);

                startedMs?: (number|null);

                moved?: (number|null);

                message?: (string|null);

                chosen?: (skep.v1.ChosenMoves.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Rebalance.$Properties;
        }

        interface IChosenMoves extends skep.v1.ChosenMoves.$Properties {
        }

        class ChosenMoves {

            constructor(properties?: skep.v1.ChosenMoves.$Properties);

            $unknowns?: Uint8Array[];

            moves: skep.v1.ChosenMove.$Properties[];

            static encode(message: skep.v1.ChosenMoves.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ChosenMoves & skep.v1.ChosenMoves.$Shape;
        }

        namespace ChosenMoves {

            interface $Properties {

                moves?: (skep.v1.ChosenMove.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ChosenMoves.$Properties;
        }

        interface IChosenMove extends skep.v1.ChosenMove.$Properties {
        }

        class ChosenMove {

            constructor(properties?: skep.v1.ChosenMove.$Properties);

            $unknowns?: Uint8Array[];

            taskId: string;

            nodeId: string;

            static encode(message: skep.v1.ChosenMove.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ChosenMove & skep.v1.ChosenMove.$Shape;
        }

        namespace ChosenMove {

            interface $Properties {

                taskId?: (string|null);

                nodeId?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ChosenMove.$Properties;
        }

        interface ICanary extends skep.v1.Canary.$Properties {
        }

        class Canary {

            constructor(properties?: skep.v1.Canary.$Properties);

            $unknowns?: Uint8Array[];

            phase: string;

            healthySinceMs: number;

            static encode(message: skep.v1.Canary.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Canary & skep.v1.Canary.$Shape;
        }

        namespace Canary {

            interface $Properties {

                phase?: (string|null);

                healthySinceMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Canary.$Properties;
        }

        interface ISpecRevision extends skep.v1.SpecRevision.$Properties {
        }

        class SpecRevision {

            constructor(properties?: skep.v1.SpecRevision.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            serviceId: string;

            specVersion: number;

            specJson: Uint8Array;

            cause: string;

            client: string;

            origin: string;

            static encode(message: skep.v1.SpecRevision.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.SpecRevision & skep.v1.SpecRevision.$Shape;
        }

        namespace SpecRevision {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                serviceId?: (string|null);

                specVersion?: (number|null);

                specJson?: (Uint8Array|null);

                cause?: (string|null);

                client?: (string|null);

                origin?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.SpecRevision.$Properties;
        }

        interface IContainerStatus extends skep.v1.ContainerStatus.$Properties {
        }

        class ContainerStatus {

            constructor(properties?: skep.v1.ContainerStatus.$Properties);

            $unknowns?: Uint8Array[];

            containerId: string;

            pid: number;

            exitCode: number;

            static encode(message: skep.v1.ContainerStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ContainerStatus & skep.v1.ContainerStatus.$Shape;
        }

        namespace ContainerStatus {

            interface $Properties {

                containerId?: (string|null);

                pid?: (number|null);

                exitCode?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ContainerStatus.$Properties;
        }

        interface ICheckResult extends skep.v1.CheckResult.$Properties {
        }

        class CheckResult {

            constructor(properties?: skep.v1.CheckResult.$Properties);

            $unknowns?: Uint8Array[];

            passes: boolean;

            detail: string;

            isUnfit: boolean;

            static encode(message: skep.v1.CheckResult.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.CheckResult & skep.v1.CheckResult.$Shape;
        }

        namespace CheckResult {

            interface $Properties {

                passes?: (boolean|null);

                detail?: (string|null);

                isUnfit?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.CheckResult.$Properties;
        }

        interface ITaskStatus extends skep.v1.TaskStatus.$Properties {
        }

        class TaskStatus {

            constructor(properties?: skep.v1.TaskStatus.$Properties);

            $unknowns?: Uint8Array[];

            state: number;

            timestampMs: number;

            message: string;

            err: string;

            container?: (skep.v1.ContainerStatus.$Properties|null);

            ports: skep.v1.PortConfig.$Properties[];

            withdrawn: boolean;

            reasonJson: Uint8Array;

            check?: (skep.v1.CheckResult.$Properties|null);

            volumes: skep.v1.FoundVolume.$Properties[];

            static encode(message: skep.v1.TaskStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TaskStatus & skep.v1.TaskStatus.$Shape;
        }

        namespace TaskStatus {

            interface $Properties {

                state?: (number|null);

                timestampMs?: (number|null);

                message?: (string|null);

                err?: (string|null);

                container?: (skep.v1.ContainerStatus.$Properties|null);

                ports?: (skep.v1.PortConfig.$Properties[]|null);

                withdrawn?: (boolean|null);

                reasonJson?: (Uint8Array|null);

                check?: (skep.v1.CheckResult.$Properties|null);

                volumes?: (skep.v1.FoundVolume.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TaskStatus.$Properties;
        }

        interface IVolumeCheck extends skep.v1.VolumeCheck.$Properties {
        }

        class VolumeCheck {

            constructor(properties?: skep.v1.VolumeCheck.$Properties);

            $unknowns?: Uint8Array[];

            name: string;

            mustExist: boolean;

            identity: string;

            oneWriter: boolean;

            advice: string;

            static encode(message: skep.v1.VolumeCheck.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.VolumeCheck & skep.v1.VolumeCheck.$Shape;
        }

        namespace VolumeCheck {

            interface $Properties {

                name?: (string|null);

                mustExist?: (boolean|null);

                identity?: (string|null);

                oneWriter?: (boolean|null);

                advice?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.VolumeCheck.$Properties;
        }

        interface IFoundVolume extends skep.v1.FoundVolume.$Properties {
        }

        class FoundVolume {

            constructor(properties?: skep.v1.FoundVolume.$Properties);

            $unknowns?: Uint8Array[];

            name: string;

            identity: string;

            isNew: boolean;

            isBound: boolean;

            static encode(message: skep.v1.FoundVolume.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.FoundVolume & skep.v1.FoundVolume.$Shape;
        }

        namespace FoundVolume {

            interface $Properties {

                name?: (string|null);

                identity?: (string|null);

                isNew?: (boolean|null);

                isBound?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.FoundVolume.$Properties;
        }

        interface INetworkAttachment extends skep.v1.NetworkAttachment.$Properties {
        }

        class NetworkAttachment {

            constructor(properties?: skep.v1.NetworkAttachment.$Properties);

            $unknowns?: Uint8Array[];

            networkId: string;

            addresses: string[];

            aliases: string[];

            static encode(message: skep.v1.NetworkAttachment.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NetworkAttachment & skep.v1.NetworkAttachment.$Shape;
        }

        namespace NetworkAttachment {

            interface $Properties {

                networkId?: (string|null);

                addresses?: (string[]|null);

                aliases?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NetworkAttachment.$Properties;
        }

        interface ITask extends skep.v1.Task.$Properties {
        }

        class Task {

            constructor(properties?: skep.v1.Task.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            serviceId: string;

            serviceName: string;

            slot: number;

            nodeId: string;

            specVersion: number;

            desiredState: number;

            status?: (skep.v1.TaskStatus.$Properties|null);

            networks: skep.v1.NetworkAttachment.$Properties[];

            endpointPorts: skep.v1.PortConfig.$Properties[];

            assignedGeneric: skep.v1.GenericResource.$Properties[];

            jobIteration: number;

            hasJobIteration: boolean;

            specJson: Uint8Array;

            startAfterMs: number;

            replaces: string;

            milestonesMs: number[];

            volumes: skep.v1.VolumeCheck.$Properties[];

            runsAgain: boolean;

            hasPassed: boolean;

            hostname: string;

            unkeptPaths: string[];

            serviceRemovedMs: number;

            static encode(message: skep.v1.Task.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Task & skep.v1.Task.$Shape;
        }

        namespace Task {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                serviceId?: (string|null);

                serviceName?: (string|null);

                slot?: (number|null);

                nodeId?: (string|null);

                specVersion?: (number|null);

                desiredState?: (number|null);

                status?: (skep.v1.TaskStatus.$Properties|null);

                networks?: (skep.v1.NetworkAttachment.$Properties[]|null);

                endpointPorts?: (skep.v1.PortConfig.$Properties[]|null);

                assignedGeneric?: (skep.v1.GenericResource.$Properties[]|null);

                jobIteration?: (number|null);

                hasJobIteration?: (boolean|null);

                specJson?: (Uint8Array|null);

                startAfterMs?: (number|null);

                replaces?: (string|null);

                milestonesMs?: (number[]|null);

                volumes?: (skep.v1.VolumeCheck.$Properties[]|null);

                runsAgain?: (boolean|null);

                hasPassed?: (boolean|null);

                hostname?: (string|null);

                unkeptPaths?: (string[]|null);

                serviceRemovedMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Task.$Properties;
        }

        interface INetwork extends skep.v1.Network.$Properties {
        }

        class Network {

            constructor(properties?: skep.v1.Network.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            specJson: Uint8Array;

            driverStateJson: Uint8Array;

            ipamJson: Uint8Array;

            pendingDelete: boolean;

            keepsPlainMtu: boolean;

            owner: string;

            static encode(message: skep.v1.Network.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Network & skep.v1.Network.$Shape;
        }

        namespace Network {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                specJson?: (Uint8Array|null);

                driverStateJson?: (Uint8Array|null);

                ipamJson?: (Uint8Array|null);

                pendingDelete?: (boolean|null);

                keepsPlainMtu?: (boolean|null);

                owner?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Network.$Properties;
        }

        interface ISecret extends skep.v1.Secret.$Properties {
        }

        class Secret {

            constructor(properties?: skep.v1.Secret.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            specJson: Uint8Array;

            data: Uint8Array;

            replacedBy: string;

            rolloutAtMs: number;

            version: number;

            isRotated: boolean;

            owner: string;

            static encode(message: skep.v1.Secret.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Secret & skep.v1.Secret.$Shape;
        }

        namespace Secret {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                specJson?: (Uint8Array|null);

                data?: (Uint8Array|null);

                replacedBy?: (string|null);

                rolloutAtMs?: (number|null);

                version?: (number|null);

                isRotated?: (boolean|null);

                owner?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Secret.$Properties;
        }

        interface IConfig extends skep.v1.Config.$Properties {
        }

        class Config {

            constructor(properties?: skep.v1.Config.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            specJson: Uint8Array;

            data: Uint8Array;

            replacedBy: string;

            rolloutAtMs: number;

            version: number;

            owner: string;

            static encode(message: skep.v1.Config.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Config & skep.v1.Config.$Shape;
        }

        namespace Config {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                specJson?: (Uint8Array|null);

                data?: (Uint8Array|null);

                replacedBy?: (string|null);

                rolloutAtMs?: (number|null);

                version?: (number|null);

                owner?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Config.$Properties;
        }

        interface IVolumeHome extends skep.v1.VolumeHome.$Properties {
        }

        class VolumeHome {

            constructor(properties?: skep.v1.VolumeHome.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            nodeId: string;

            hostname: string;

            engine: string;

            used: boolean;

            identity: string;

            fault: string;

            warning: string;

            former?: (skep.v1.VolumePlace.$Properties|null);

            staysBecause: string;

            hostnames: skep.v1.KeptHostname.$Properties[];

            series: string;

            isRestored: boolean;

            image: string;

            isBound: boolean;

            static encode(message: skep.v1.VolumeHome.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.VolumeHome & skep.v1.VolumeHome.$Shape;
        }

        namespace VolumeHome {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                nodeId?: (string|null);

                hostname?: (string|null);

                engine?: (string|null);

                used?: (boolean|null);

                identity?: (string|null);

                fault?: (string|null);

                warning?: (string|null);

                former?: (skep.v1.VolumePlace.$Properties|null);

                staysBecause?: (string|null);

                hostnames?: (skep.v1.KeptHostname.$Properties[]|null);

                series?: (string|null);

                isRestored?: (boolean|null);

                image?: (string|null);

                isBound?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.VolumeHome.$Properties;
        }

        interface IKeptHostname extends skep.v1.KeptHostname.$Properties {
        }

        class KeptHostname {

            constructor(properties?: skep.v1.KeptHostname.$Properties);

            $unknowns?: Uint8Array[];

            service: string;

            slot: number;

            program: string;

            hostname: string;

            static encode(message: skep.v1.KeptHostname.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.KeptHostname & skep.v1.KeptHostname.$Shape;
        }

        namespace KeptHostname {

            interface $Properties {

                service?: (string|null);

                slot?: (number|null);

                program?: (string|null);

                hostname?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.KeptHostname.$Properties;
        }

        interface IVolumePlace extends skep.v1.VolumePlace.$Properties {
        }

        class VolumePlace {

            constructor(properties?: skep.v1.VolumePlace.$Properties);

            $unknowns?: Uint8Array[];

            nodeId: string;

            hostname: string;

            engine: string;

            identity: string;

            isBound: boolean;

            static encode(message: skep.v1.VolumePlace.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.VolumePlace & skep.v1.VolumePlace.$Shape;
        }

        namespace VolumePlace {

            interface $Properties {

                nodeId?: (string|null);

                hostname?: (string|null);

                engine?: (string|null);

                identity?: (string|null);

                isBound?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.VolumePlace.$Properties;
        }

        interface IVolumeCopy extends skep.v1.VolumeCopy.$Properties {
        }

        class VolumeCopy {

            constructor(properties?: skep.v1.VolumeCopy.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            volume: string;

            name: string;

            role: string;

            nodeId: string;

            hostname: string;

            engine: string;

            identity: string;

            transferId: string;

            holder?: (skep.v1.CopyHolder.$Properties|null);

            snapshot: string;

            copiedMs: number;

            size?: (skep.v1.CopySize.$Properties|null);

            isTorn: boolean;

            isDisputed: boolean;

            isInUse: boolean;

            fate: string;

            swarmService: string;

            static encode(message: skep.v1.VolumeCopy.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.VolumeCopy & skep.v1.VolumeCopy.$Shape;
        }

        namespace VolumeCopy {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                volume?: (string|null);

                name?: (string|null);

                role?: (string|null);

                nodeId?: (string|null);

                hostname?: (string|null);

                engine?: (string|null);

                identity?: (string|null);

                transferId?: (string|null);

                holder?: (skep.v1.CopyHolder.$Properties|null);

                snapshot?: (string|null);

                copiedMs?: (number|null);

                size?: (skep.v1.CopySize.$Properties|null);

                isTorn?: (boolean|null);

                isDisputed?: (boolean|null);

                isInUse?: (boolean|null);

                fate?: (string|null);

                swarmService?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.VolumeCopy.$Properties;
        }

        interface ICopyHolder extends skep.v1.CopyHolder.$Properties {
        }

        class CopyHolder {

            constructor(properties?: skep.v1.CopyHolder.$Properties);

            $unknowns?: Uint8Array[];

            nodeId: string;

            identity: string;

            usedSinceMs: number;

            static encode(message: skep.v1.CopyHolder.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.CopyHolder & skep.v1.CopyHolder.$Shape;
        }

        namespace CopyHolder {

            interface $Properties {

                nodeId?: (string|null);

                identity?: (string|null);

                usedSinceMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.CopyHolder.$Properties;
        }

        interface ICopySize extends skep.v1.CopySize.$Properties {
        }

        class CopySize {

            constructor(properties?: skep.v1.CopySize.$Properties);

            $unknowns?: Uint8Array[];

            bytes: number;

            files: number;

            lastWriteMs: number;

            static encode(message: skep.v1.CopySize.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.CopySize & skep.v1.CopySize.$Shape;
        }

        namespace CopySize {

            interface $Properties {

                bytes?: (number|null);

                files?: (number|null);

                lastWriteMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.CopySize.$Properties;
        }

        interface IVolumeMove extends skep.v1.VolumeMove.$Properties {
        }

        class VolumeMove {

            constructor(properties?: skep.v1.VolumeMove.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            volumes: skep.v1.MovedVolume.$Properties[];

            sourceId: string;

            sourceHostname: string;

            targetId: string;

            targetHostname: string;

            cause: string;

            step: string;

            stepSinceMs: number;

            pass: number;

            isDryRun: boolean;

            error: string;

            stoppedMs: number;

            startedMs: number;

            releasedMs: number;

            isSourceLost: boolean;

            isCancelled: boolean;

            hasRecordedCopies: boolean;

            loss?: (skep.v1.MoveLoss.$Properties|null);

            static encode(message: skep.v1.VolumeMove.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.VolumeMove & skep.v1.VolumeMove.$Shape;
        }

        namespace VolumeMove {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                volumes?: (skep.v1.MovedVolume.$Properties[]|null);

                sourceId?: (string|null);

                sourceHostname?: (string|null);

                targetId?: (string|null);

                targetHostname?: (string|null);

                cause?: (string|null);

                step?: (string|null);

                stepSinceMs?: (number|null);

                pass?: (number|null);

                isDryRun?: (boolean|null);

                error?: (string|null);

                stoppedMs?: (number|null);

                startedMs?: (number|null);

                releasedMs?: (number|null);

                isSourceLost?: (boolean|null);

                isCancelled?: (boolean|null);

                hasRecordedCopies?: (boolean|null);

                loss?: (skep.v1.MoveLoss.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.VolumeMove.$Properties;
        }

        interface IMoveLoss extends skep.v1.MoveLoss.$Properties {
        }

        class MoveLoss {

            constructor(properties?: skep.v1.MoveLoss.$Properties);

            $unknowns?: Uint8Array[];

            fromMs: number;

            untilMs: number;

            reachedMs: number;

            static encode(message: skep.v1.MoveLoss.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.MoveLoss & skep.v1.MoveLoss.$Shape;
        }

        namespace MoveLoss {

            interface $Properties {

                fromMs?: (number|null);

                untilMs?: (number|null);

                reachedMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.MoveLoss.$Properties;
        }

        interface IMovedVolume extends skep.v1.MovedVolume.$Properties {
        }

        class MovedVolume {

            constructor(properties?: skep.v1.MovedVolume.$Properties);

            $unknowns?: Uint8Array[];

            name: string;

            identity: string;

            bytes: number;

            snapshot?: (skep.v1.MoveSnapshot.$Properties|null);

            oldCopy?: (string|null);

            copy?: (skep.v1.ChosenCopy.$Properties|null);

            newIdentity: string;

            static encode(message: skep.v1.MovedVolume.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.MovedVolume & skep.v1.MovedVolume.$Shape;
        }

        namespace MovedVolume {

            interface $Properties {

                name?: (string|null);

                identity?: (string|null);

                bytes?: (number|null);

                snapshot?: (skep.v1.MoveSnapshot.$Properties|null);

                oldCopy?: (string|null);

                copy?: (skep.v1.ChosenCopy.$Properties|null);

                newIdentity?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.MovedVolume.$Properties;
        }

        interface IChosenCopy extends skep.v1.ChosenCopy.$Properties {
        }

        class ChosenCopy {

            constructor(properties?: skep.v1.ChosenCopy.$Properties);

            $unknowns?: Uint8Array[];

            name: string;

            identity: string;

            static encode(message: skep.v1.ChosenCopy.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ChosenCopy & skep.v1.ChosenCopy.$Shape;
        }

        namespace ChosenCopy {

            interface $Properties {

                name?: (string|null);

                identity?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ChosenCopy.$Properties;
        }

        interface IMoveSnapshot extends skep.v1.MoveSnapshot.$Properties {
        }

        class MoveSnapshot {

            constructor(properties?: skep.v1.MoveSnapshot.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            takenMs: number;

            secrets?: (skep.v1.BackupSecrets.$Properties|null);

            bytes: number;

            fromVolume: string;

            static encode(message: skep.v1.MoveSnapshot.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.MoveSnapshot & skep.v1.MoveSnapshot.$Shape;
        }

        namespace MoveSnapshot {

            interface $Properties {

                id?: (string|null);

                takenMs?: (number|null);

                secrets?: (skep.v1.BackupSecrets.$Properties|null);

                bytes?: (number|null);

                fromVolume?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.MoveSnapshot.$Properties;
        }

        interface IBackupSecrets extends skep.v1.BackupSecrets.$Properties {
        }

        class BackupSecrets {

            constructor(properties?: skep.v1.BackupSecrets.$Properties);

            $unknowns?: Uint8Array[];

            repository: string;

            password: string;

            credentials: string;

            sshKey: string;

            knownHosts: string;

            ca: string;

            team: string;

            static encode(message: skep.v1.BackupSecrets.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.BackupSecrets & skep.v1.BackupSecrets.$Shape;
        }

        namespace BackupSecrets {

            interface $Properties {

                repository?: (string|null);

                password?: (string|null);

                credentials?: (string|null);

                sshKey?: (string|null);

                knownHosts?: (string|null);

                ca?: (string|null);

                team?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.BackupSecrets.$Properties;
        }

        interface ILastingVolume extends skep.v1.LastingVolume.$Properties {
        }

        class LastingVolume {

            constructor(properties?: skep.v1.LastingVolume.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            name: string;

            static encode(message: skep.v1.LastingVolume.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.LastingVolume & skep.v1.LastingVolume.$Shape;
        }

        namespace LastingVolume {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                name?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.LastingVolume.$Properties;
        }

        interface IMountRecord extends skep.v1.MountRecord.$Properties {
        }

        class MountRecord {

            constructor(properties?: skep.v1.MountRecord.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            state: string;

            stack: string;

            service: string;

            writer: string;

            sinceMs: number;

            image: string;

            target: string;

            name: string;

            device: string;

            subpath: string;

            origin: string;

            nodeIds: string[];

            needsImage: boolean;

            innerTargets: string[];

            imageVolumes?: (skep.v1.ImageVolumes.$Properties|null);

            owner: string;

            otherNames: string[];

            writers: string;

            isPinned: boolean;

            firstValues: { [k: string]: string };

            static encode(message: skep.v1.MountRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.MountRecord & skep.v1.MountRecord.$Shape;
        }

        namespace MountRecord {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                state?: (string|null);

                stack?: (string|null);

                service?: (string|null);

                writer?: (string|null);

                sinceMs?: (number|null);

                image?: (string|null);

                target?: (string|null);

                name?: (string|null);

                device?: (string|null);

                subpath?: (string|null);

                origin?: (string|null);

                nodeIds?: (string[]|null);

                needsImage?: (boolean|null);

                innerTargets?: (string[]|null);

                imageVolumes?: (skep.v1.ImageVolumes.$Properties|null);

                owner?: (string|null);

                otherNames?: (string[]|null);

                writers?: (string|null);

                isPinned?: (boolean|null);

                firstValues?: ({ [k: string]: string }|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.MountRecord.$Properties;
        }

        interface IImageVolumes extends skep.v1.ImageVolumes.$Properties {
        }

        class ImageVolumes {

            constructor(properties?: skep.v1.ImageVolumes.$Properties);

            $unknowns?: Uint8Array[];

            image: string;

            paths: string[];

            static encode(message: skep.v1.ImageVolumes.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ImageVolumes & skep.v1.ImageVolumes.$Shape;
        }

        namespace ImageVolumes {

            interface $Properties {

                image?: (string|null);

                paths?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ImageVolumes.$Properties;
        }

        interface IVolumeBackup extends skep.v1.VolumeBackup.$Properties {
        }

        class VolumeBackup {

            constructor(properties?: skep.v1.VolumeBackup.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            schedule: string;

            sinceMs: number;

            run?: (skep.v1.BackupRun.$Properties|null);

            outcome?: (skep.v1.BackupOutcome.$Properties|null);

            last?: (skep.v1.GoodBackup.$Properties|null);

            serviceId: string;

            lapse?: (skep.v1.BackupLapse.$Properties|null);

            drop?: (skep.v1.SizeDrop.$Properties|null);

            acceptedSnapshot: string;

            listed?: (skep.v1.ListedBackup.$Properties|null);

            missingOn: string;

            homeDownMs: number;

            static encode(message: skep.v1.VolumeBackup.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.VolumeBackup & skep.v1.VolumeBackup.$Shape;
        }

        namespace VolumeBackup {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                schedule?: (string|null);

                sinceMs?: (number|null);

                run?: (skep.v1.BackupRun.$Properties|null);

                outcome?: (skep.v1.BackupOutcome.$Properties|null);

                last?: (skep.v1.GoodBackup.$Properties|null);

                serviceId?: (string|null);

                lapse?: (skep.v1.BackupLapse.$Properties|null);

                drop?: (skep.v1.SizeDrop.$Properties|null);

                acceptedSnapshot?: (string|null);

                listed?: (skep.v1.ListedBackup.$Properties|null);

                missingOn?: (string|null);

                homeDownMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.VolumeBackup.$Properties;
        }

        interface IListedBackup extends skep.v1.ListedBackup.$Properties {
        }

        class ListedBackup {

            constructor(properties?: skep.v1.ListedBackup.$Properties);

            $unknowns?: Uint8Array[];

            restoredMs: number;

            snapshot: string;

            takenMs: number;

            precedesDrop: boolean;

            static encode(message: skep.v1.ListedBackup.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ListedBackup & skep.v1.ListedBackup.$Shape;
        }

        namespace ListedBackup {

            interface $Properties {

                restoredMs?: (number|null);

                snapshot?: (string|null);

                takenMs?: (number|null);

                precedesDrop?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ListedBackup.$Properties;
        }

        interface IBackupRepository extends skep.v1.BackupRepository.$Properties {
        }

        class BackupRepository {

            constructor(properties?: skep.v1.BackupRepository.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            place: string;

            volume: string;

            series: string;

            nodeId: string;

            endedMs: number;

            static encode(message: skep.v1.BackupRepository.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.BackupRepository & skep.v1.BackupRepository.$Shape;
        }

        namespace BackupRepository {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                place?: (string|null);

                volume?: (string|null);

                series?: (string|null);

                nodeId?: (string|null);

                endedMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.BackupRepository.$Properties;
        }

        interface IBackupLapse extends skep.v1.BackupLapse.$Properties {
        }

        class BackupLapse {

            constructor(properties?: skep.v1.BackupLapse.$Properties);

            $unknowns?: Uint8Array[];

            reason: string;

            sinceMs: number;

            static encode(message: skep.v1.BackupLapse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.BackupLapse & skep.v1.BackupLapse.$Shape;
        }

        namespace BackupLapse {

            interface $Properties {

                reason?: (string|null);

                sinceMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.BackupLapse.$Properties;
        }

        interface ISizeDrop extends skep.v1.SizeDrop.$Properties {
        }

        class SizeDrop {

            constructor(properties?: skep.v1.SizeDrop.$Properties);

            $unknowns?: Uint8Array[];

            snapshot: string;

            beforeSnapshot: string;

            beforeMs: number;

            beforeBytes: number;

            dump: string;

            fromBytes: number;

            toBytes: number;

            static encode(message: skep.v1.SizeDrop.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.SizeDrop & skep.v1.SizeDrop.$Shape;
        }

        namespace SizeDrop {

            interface $Properties {

                snapshot?: (string|null);

                beforeSnapshot?: (string|null);

                beforeMs?: (number|null);

                beforeBytes?: (number|null);

                dump?: (string|null);

                fromBytes?: (number|null);

                toBytes?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.SizeDrop.$Properties;
        }

        interface IBackupRun extends skep.v1.BackupRun.$Properties {
        }

        class BackupRun {

            constructor(properties?: skep.v1.BackupRun.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            nodeId: string;

            startedMs: number;

            isManual: boolean;

            place: string;

            makesRepository: boolean;

            isStill: boolean;

            static encode(message: skep.v1.BackupRun.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.BackupRun & skep.v1.BackupRun.$Shape;
        }

        namespace BackupRun {

            interface $Properties {

                id?: (string|null);

                nodeId?: (string|null);

                startedMs?: (number|null);

                isManual?: (boolean|null);

                place?: (string|null);

                makesRepository?: (boolean|null);

                isStill?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.BackupRun.$Properties;
        }

        interface IBackupOutcome extends skep.v1.BackupOutcome.$Properties {
        }

        class BackupOutcome {

            constructor(properties?: skep.v1.BackupOutcome.$Properties);

            $unknowns?: Uint8Array[];

            runId: string;

            endedMs: number;

            error: string;

            warning: string;

            failures: number;

            retryMs: number;

            static encode(message: skep.v1.BackupOutcome.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.BackupOutcome & skep.v1.BackupOutcome.$Shape;
        }

        namespace BackupOutcome {

            interface $Properties {

                runId?: (string|null);

                endedMs?: (number|null);

                error?: (string|null);

                warning?: (string|null);

                failures?: (number|null);

                retryMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.BackupOutcome.$Properties;
        }

        interface IGoodBackup extends skep.v1.GoodBackup.$Properties {
        }

        class GoodBackup {

            constructor(properties?: skep.v1.GoodBackup.$Properties);

            $unknowns?: Uint8Array[];

            snapshot: string;

            series: string;

            takenMs: number;

            endedMs: number;

            bytes: number;

            pausedMs: number;

            place: string;

            stillRun: string;

            static encode(message: skep.v1.GoodBackup.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.GoodBackup & skep.v1.GoodBackup.$Shape;
        }

        namespace GoodBackup {

            interface $Properties {

                snapshot?: (string|null);

                series?: (string|null);

                takenMs?: (number|null);

                endedMs?: (number|null);

                bytes?: (number|null);

                pausedMs?: (number|null);

                place?: (string|null);

                stillRun?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.GoodBackup.$Properties;
        }

        interface IClusterBackup extends skep.v1.ClusterBackup.$Properties {
        }

        class ClusterBackup {

            constructor(properties?: skep.v1.ClusterBackup.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            schedule: string;

            sinceMs: number;

            run?: (skep.v1.BackupRun.$Properties|null);

            outcome?: (skep.v1.BackupOutcome.$Properties|null);

            last?: (skep.v1.GoodBackup.$Properties|null);

            lastNodeId: string;

            keep: string;

            secrets?: (skep.v1.BackupSecrets.$Properties|null);

            triedVolumes: string;

            savedVolumes: string;

            servesTeams: boolean;

            servesStacks: boolean;

            static encode(message: skep.v1.ClusterBackup.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ClusterBackup & skep.v1.ClusterBackup.$Shape;
        }

        namespace ClusterBackup {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                schedule?: (string|null);

                sinceMs?: (number|null);

                run?: (skep.v1.BackupRun.$Properties|null);

                outcome?: (skep.v1.BackupOutcome.$Properties|null);

                last?: (skep.v1.GoodBackup.$Properties|null);

                lastNodeId?: (string|null);

                keep?: (string|null);

                secrets?: (skep.v1.BackupSecrets.$Properties|null);

                triedVolumes?: (string|null);

                savedVolumes?: (string|null);

                servesTeams?: (boolean|null);

                servesStacks?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ClusterBackup.$Properties;
        }

        interface IStackVersion extends skep.v1.StackVersion.$Properties {
        }

        class StackVersion {

            constructor(properties?: skep.v1.StackVersion.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            stack: string;

            version: number;

            sinceMs: number;

            cause: string;

            origin: string;

            client: string;

            changes: string[];

            services: skep.v1.StackService.$Properties[];

            files: skep.v1.StackFile.$Properties[];

            networks: skep.v1.StackNetwork.$Properties[];

            goesBackTo: number;

            commit: string;

            isDirty?: (boolean|null);

            variables?: (skep.v1.DeployedVariables.$Properties|null);

            static encode(message: skep.v1.StackVersion.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StackVersion & skep.v1.StackVersion.$Shape;
        }

        namespace StackVersion {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                stack?: (string|null);

                version?: (number|null);

                sinceMs?: (number|null);

                cause?: (string|null);

                origin?: (string|null);

                client?: (string|null);

                changes?: (string[]|null);

                services?: (skep.v1.StackService.$Properties[]|null);

                files?: (skep.v1.StackFile.$Properties[]|null);

                networks?: (skep.v1.StackNetwork.$Properties[]|null);

                goesBackTo?: (number|null);

                commit?: (string|null);

                isDirty?: (boolean|null);

                variables?: (skep.v1.DeployedVariables.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StackVersion.$Properties;
        }

        interface IStackVariables extends skep.v1.StackVariables.$Properties {
        }

        class StackVariables {

            constructor(properties?: skep.v1.StackVariables.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            revision: number;

            values: skep.v1.Variable.$Properties[];

            forPreviews: skep.v1.Variable.$Properties[];

            static encode(message: skep.v1.StackVariables.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StackVariables & skep.v1.StackVariables.$Shape;
        }

        namespace StackVariables {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                revision?: (number|null);

                values?: (skep.v1.Variable.$Properties[]|null);

                forPreviews?: (skep.v1.Variable.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StackVariables.$Properties;
        }

        interface IVariable extends skep.v1.Variable.$Properties {
        }

        class Variable {

            constructor(properties?: skep.v1.Variable.$Properties);

            $unknowns?: Uint8Array[];

            name: string;

            value: string;

            setIndex: number;

            login: string;

            isOfDeploy: boolean;

            static encode(message: skep.v1.Variable.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Variable & skep.v1.Variable.$Shape;
        }

        namespace Variable {

            interface $Properties {

                name?: (string|null);

                value?: (string|null);

                setIndex?: (number|null);

                login?: (string|null);

                isOfDeploy?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Variable.$Properties;
        }

        interface IDeployedVariables extends skep.v1.DeployedVariables.$Properties {
        }

        class DeployedVariables {

            constructor(properties?: skep.v1.DeployedVariables.$Properties);

            $unknowns?: Uint8Array[];

            values: skep.v1.Variable.$Properties[];

            usesJson: Uint8Array;

            logins: string[];

            static encode(message: skep.v1.DeployedVariables.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.DeployedVariables & skep.v1.DeployedVariables.$Shape;
        }

        namespace DeployedVariables {

            interface $Properties {

                values?: (skep.v1.Variable.$Properties[]|null);

                usesJson?: (Uint8Array|null);

                logins?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.DeployedVariables.$Properties;
        }

        interface IStackCommand extends skep.v1.StackCommand.$Properties {
        }

        class StackCommand {

            constructor(properties?: skep.v1.StackCommand.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            stack: string;

            beganIndex: number;

            beganCount: number;

            kind: string;

            client: string;

            version: number;

            objects: string[];

            prunes: boolean;

            kept: string[];

            sourceJson: Uint8Array;

            static encode(message: skep.v1.StackCommand.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StackCommand & skep.v1.StackCommand.$Shape;
        }

        namespace StackCommand {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                stack?: (string|null);

                beganIndex?: (number|null);

                beganCount?: (number|null);

                kind?: (string|null);

                client?: (string|null);

                version?: (number|null);

                objects?: (string[]|null);

                prunes?: (boolean|null);

                kept?: (string[]|null);

                sourceJson?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StackCommand.$Properties;
        }

        interface IStackService extends skep.v1.StackService.$Properties {
        }

        class StackService {

            constructor(properties?: skep.v1.StackService.$Properties);

            $unknowns?: Uint8Array[];

            specJson: Uint8Array;

            registryAuth: Uint8Array;

            static encode(message: skep.v1.StackService.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StackService & skep.v1.StackService.$Shape;
        }

        namespace StackService {

            interface $Properties {

                specJson?: (Uint8Array|null);

                registryAuth?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StackService.$Properties;
        }

        interface IStackOrigin extends skep.v1.StackOrigin.$Properties {
        }

        class StackOrigin {

            constructor(properties?: skep.v1.StackOrigin.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            repository?: (skep.v1.Repository.$Properties|null);

            volumes: skep.v1.CreatedVolume.$Properties[];

            static encode(message: skep.v1.StackOrigin.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StackOrigin & skep.v1.StackOrigin.$Shape;
        }

        namespace StackOrigin {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                repository?: (skep.v1.Repository.$Properties|null);

                volumes?: (skep.v1.CreatedVolume.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StackOrigin.$Properties;
        }

        interface ICreatedVolume extends skep.v1.CreatedVolume.$Properties {
        }

        class CreatedVolume {

            constructor(properties?: skep.v1.CreatedVolume.$Properties);

            $unknowns?: Uint8Array[];

            name: string;

            repository?: (skep.v1.Repository.$Properties|null);

            static encode(message: skep.v1.CreatedVolume.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.CreatedVolume & skep.v1.CreatedVolume.$Shape;
        }

        namespace CreatedVolume {

            interface $Properties {

                name?: (string|null);

                repository?: (skep.v1.Repository.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.CreatedVolume.$Properties;
        }

        interface IRepository extends skep.v1.Repository.$Properties {
        }

        class Repository {

            constructor(properties?: skep.v1.Repository.$Properties);

            $unknowns?: Uint8Array[];

            commit: string;

            root: string;

            remotes: string[];

            static encode(message: skep.v1.Repository.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Repository & skep.v1.Repository.$Shape;
        }

        namespace Repository {

            interface $Properties {

                commit?: (string|null);

                root?: (string|null);

                remotes?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Repository.$Properties;
        }

        interface IStackFile extends skep.v1.StackFile.$Properties {
        }

        class StackFile {

            constructor(properties?: skep.v1.StackFile.$Properties);

            $unknowns?: Uint8Array[];

            kind: string;

            id: string;

            name: string;

            static encode(message: skep.v1.StackFile.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StackFile & skep.v1.StackFile.$Shape;
        }

        namespace StackFile {

            interface $Properties {

                kind?: (string|null);

                id?: (string|null);

                name?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StackFile.$Properties;
        }

        interface IStackNetwork extends skep.v1.StackNetwork.$Properties {
        }

        class StackNetwork {

            constructor(properties?: skep.v1.StackNetwork.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            specJson: Uint8Array;

            static encode(message: skep.v1.StackNetwork.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StackNetwork & skep.v1.StackNetwork.$Shape;
        }

        namespace StackNetwork {

            interface $Properties {

                id?: (string|null);

                specJson?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StackNetwork.$Properties;
        }

        interface IHostCertificate extends skep.v1.HostCertificate.$Properties {
        }

        class HostCertificate {

            constructor(properties?: skep.v1.HostCertificate.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            issued?: (skep.v1.IssuedCertificate.$Properties|null);

            order?: (skep.v1.AcmeOrder.$Properties|null);

            failure?: (skep.v1.AcmeFailure.$Properties|null);

            uses: skep.v1.AcmeUse.$Properties[];

            static encode(message: skep.v1.HostCertificate.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.HostCertificate & skep.v1.HostCertificate.$Shape;
        }

        namespace HostCertificate {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                issued?: (skep.v1.IssuedCertificate.$Properties|null);

                order?: (skep.v1.AcmeOrder.$Properties|null);

                failure?: (skep.v1.AcmeFailure.$Properties|null);

                uses?: (skep.v1.AcmeUse.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.HostCertificate.$Properties;
        }

        interface IIssuedCertificate extends skep.v1.IssuedCertificate.$Properties {
        }

        class IssuedCertificate {

            constructor(properties?: skep.v1.IssuedCertificate.$Properties);

            $unknowns?: Uint8Array[];

            chainPem: Uint8Array;

            keyPem: Uint8Array;

            source: string;

            issuer: string;

            notBeforeMs: number;

            notAfterMs: number;

            receivedMs: number;

            renewAtMs: number;

            static encode(message: skep.v1.IssuedCertificate.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.IssuedCertificate & skep.v1.IssuedCertificate.$Shape;
        }

        namespace IssuedCertificate {

            interface $Properties {

                chainPem?: (Uint8Array|null);

                keyPem?: (Uint8Array|null);

                source?: (string|null);

                issuer?: (string|null);

                notBeforeMs?: (number|null);

                notAfterMs?: (number|null);

                receivedMs?: (number|null);

                renewAtMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.IssuedCertificate.$Properties;
        }

        interface IAcmeOrder extends skep.v1.AcmeOrder.$Properties {
        }

        class AcmeOrder {

            constructor(properties?: skep.v1.AcmeOrder.$Properties);

            $unknowns?: Uint8Array[];

            url: string;

            accountUrl: string;

            keyPem: Uint8Array;

            step: string;

            placedMs: number;

            static encode(message: skep.v1.AcmeOrder.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AcmeOrder & skep.v1.AcmeOrder.$Shape;
        }

        namespace AcmeOrder {

            interface $Properties {

                url?: (string|null);

                accountUrl?: (string|null);

                keyPem?: (Uint8Array|null);

                step?: (string|null);

                placedMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AcmeOrder.$Properties;
        }

        interface IAcmeFailure extends skep.v1.AcmeFailure.$Properties {
        }

        class AcmeFailure {

            constructor(properties?: skep.v1.AcmeFailure.$Properties);

            $unknowns?: Uint8Array[];

            cause: string;

            message: string;

            count: number;

            atMs: number;

            nextMs: number;

            directory: string;

            namedMs: number;

            static encode(message: skep.v1.AcmeFailure.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AcmeFailure & skep.v1.AcmeFailure.$Shape;
        }

        namespace AcmeFailure {

            interface $Properties {

                cause?: (string|null);

                message?: (string|null);

                count?: (number|null);

                atMs?: (number|null);

                nextMs?: (number|null);

                directory?: (string|null);

                namedMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AcmeFailure.$Properties;
        }

        interface IAcmeUse extends skep.v1.AcmeUse.$Properties {
        }

        class AcmeUse {

            constructor(properties?: skep.v1.AcmeUse.$Properties);

            $unknowns?: Uint8Array[];

            kind: string;

            directory: string;

            atMs: number;

            static encode(message: skep.v1.AcmeUse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AcmeUse & skep.v1.AcmeUse.$Shape;
        }

        namespace AcmeUse {

            interface $Properties {

                kind?: (string|null);

                directory?: (string|null);

                atMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AcmeUse.$Properties;
        }

        interface IAcmeAccount extends skep.v1.AcmeAccount.$Properties {
        }

        class AcmeAccount {

            constructor(properties?: skep.v1.AcmeAccount.$Properties);

            $unknowns?: Uint8Array[];

            directory: string;

            email: string;

            caPem: Uint8Array;

            binding?: (skep.v1.AcmeBinding.$Properties|null);

            skipsSelfCheck: boolean;

            namedMs: number;

            keyPem: Uint8Array;

            url: string;

            termsUrl: string;

            failure?: (skep.v1.AcmeFailure.$Properties|null);

            static encode(message: skep.v1.AcmeAccount.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AcmeAccount & skep.v1.AcmeAccount.$Shape;
        }

        namespace AcmeAccount {

            interface $Properties {

                directory?: (string|null);

                email?: (string|null);

                caPem?: (Uint8Array|null);

                binding?: (skep.v1.AcmeBinding.$Properties|null);

                skipsSelfCheck?: (boolean|null);

                namedMs?: (number|null);

                keyPem?: (Uint8Array|null);

                url?: (string|null);

                termsUrl?: (string|null);

                failure?: (skep.v1.AcmeFailure.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AcmeAccount.$Properties;
        }

        interface IAcmeBinding extends skep.v1.AcmeBinding.$Properties {
        }

        class AcmeBinding {

            constructor(properties?: skep.v1.AcmeBinding.$Properties);

            $unknowns?: Uint8Array[];

            keyId: string;

            hmacKey: string;

            static encode(message: skep.v1.AcmeBinding.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AcmeBinding & skep.v1.AcmeBinding.$Shape;
        }

        namespace AcmeBinding {

            interface $Properties {

                keyId?: (string|null);

                hmacKey?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AcmeBinding.$Properties;
        }

        interface ILocalCa extends skep.v1.LocalCa.$Properties {
        }

        class LocalCa {

            constructor(properties?: skep.v1.LocalCa.$Properties);

            $unknowns?: Uint8Array[];

            name: string;

            certPem: Uint8Array;

            keyPem: Uint8Array;

            notAfterMs: number;

            static encode(message: skep.v1.LocalCa.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.LocalCa & skep.v1.LocalCa.$Shape;
        }

        namespace LocalCa {

            interface $Properties {

                name?: (string|null);

                certPem?: (Uint8Array|null);

                keyPem?: (Uint8Array|null);

                notAfterMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.LocalCa.$Properties;
        }

        interface IEncryptionKey extends skep.v1.EncryptionKey.$Properties {
        }

        class EncryptionKey {

            constructor(properties?: skep.v1.EncryptionKey.$Properties);

            $unknowns?: Uint8Array[];

            subsystem: string;

            key: Uint8Array;

            lamportTime: number;

            static encode(message: skep.v1.EncryptionKey.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.EncryptionKey & skep.v1.EncryptionKey.$Shape;
        }

        namespace EncryptionKey {

            interface $Properties {

                subsystem?: (string|null);

                key?: (Uint8Array|null);

                lamportTime?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.EncryptionKey.$Properties;
        }

        interface IRemovedNode extends skep.v1.RemovedNode.$Properties {
        }

        class RemovedNode {

            constructor(properties?: skep.v1.RemovedNode.$Properties);

            $unknowns?: Uint8Array[];

            nodeId: string;

            expiresMs: number;

            static encode(message: skep.v1.RemovedNode.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RemovedNode & skep.v1.RemovedNode.$Shape;
        }

        namespace RemovedNode {

            interface $Properties {

                nodeId?: (string|null);

                expiresMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RemovedNode.$Properties;
        }

        interface IRootCa extends skep.v1.RootCa.$Properties {
        }

        class RootCa {

            constructor(properties?: skep.v1.RootCa.$Properties);

            $unknowns?: Uint8Array[];

            certPem: Uint8Array;

            keyPem: Uint8Array;

            certDigest: string;

            joinTokenWorker: string;

            joinTokenManager: string;

            rotationJson: Uint8Array;

            lastForcedRotation: number;

            static encode(message: skep.v1.RootCa.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RootCa & skep.v1.RootCa.$Shape;
        }

        namespace RootCa {

            interface $Properties {

                certPem?: (Uint8Array|null);

                keyPem?: (Uint8Array|null);

                certDigest?: (string|null);

                joinTokenWorker?: (string|null);

                joinTokenManager?: (string|null);

                rotationJson?: (Uint8Array|null);

                lastForcedRotation?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RootCa.$Properties;
        }

        interface IUiToken extends skep.v1.UiToken.$Properties {
        }

        class UiToken {

            constructor(properties?: skep.v1.UiToken.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            name: string;

            role: string;

            digest: string;

            createdMs: number;

            expiresMs: number;

            waits: boolean;

            static encode(message: skep.v1.UiToken.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.UiToken & skep.v1.UiToken.$Shape;
        }

        namespace UiToken {

            interface $Properties {

                id?: (string|null);

                name?: (string|null);

                role?: (string|null);

                digest?: (string|null);

                createdMs?: (number|null);

                expiresMs?: (number|null);

                waits?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.UiToken.$Properties;
        }

        interface ICluster extends skep.v1.Cluster.$Properties {
        }

        class Cluster {

            constructor(properties?: skep.v1.Cluster.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            specJson: Uint8Array;

            rootCa?: (skep.v1.RootCa.$Properties|null);

            defaultAddressPool: string[];

            subnetSize: number;

            dataPathPort: number;

            unlockKey: Uint8Array;

            unlockKeyVersion: number;

            removedNodes: skep.v1.RemovedNode.$Properties[];

            networkKeys: skep.v1.EncryptionKey.$Properties[];

            encryptionKeyLamport: number;

            specSince?: (number|null);

            uiTokens: skep.v1.UiToken.$Properties[];

            waitsForVolumes: boolean;

            maxTasks: number;

            httpAccessLog: boolean;

            acme?: (skep.v1.AcmeAccount.$Properties|null);

            localCa?: (skep.v1.LocalCa.$Properties|null);

            restored?: (skep.v1.ClusterRestore.$Properties|null);

            awaitedVolumes: skep.v1.AwaitedVolume.$Properties[];

            succession?: (skep.v1.Succession.$Properties|null);

            httpTrust?: (skep.v1.HttpTrust.$Properties|null);

            floatingAddresses: skep.v1.FloatingAddress.$Properties[];

            auditKeepMs: number;

            accessCa?: (skep.v1.AccessCa.$Properties|null);

            accessPort?: (skep.v1.AccessPort.$Properties|null);

            claims?: (skep.v1.Claims.$Properties|null);

            static encode(message: skep.v1.Cluster.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Cluster & skep.v1.Cluster.$Shape;
        }

        namespace Cluster {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                specJson?: (Uint8Array|null);

                rootCa?: (skep.v1.RootCa.$Properties|null);

                defaultAddressPool?: (string[]|null);

                subnetSize?: (number|null);

                dataPathPort?: (number|null);

                unlockKey?: (Uint8Array|null);

                unlockKeyVersion?: (number|null);

                removedNodes?: (skep.v1.RemovedNode.$Properties[]|null);

                networkKeys?: (skep.v1.EncryptionKey.$Properties[]|null);

                encryptionKeyLamport?: (number|null);

                specSince?: (number|null);

                uiTokens?: (skep.v1.UiToken.$Properties[]|null);

                waitsForVolumes?: (boolean|null);

                maxTasks?: (number|null);

                httpAccessLog?: (boolean|null);

                acme?: (skep.v1.AcmeAccount.$Properties|null);

                localCa?: (skep.v1.LocalCa.$Properties|null);

                restored?: (skep.v1.ClusterRestore.$Properties|null);

                awaitedVolumes?: (skep.v1.AwaitedVolume.$Properties[]|null);

                succession?: (skep.v1.Succession.$Properties|null);

                httpTrust?: (skep.v1.HttpTrust.$Properties|null);

                floatingAddresses?: (skep.v1.FloatingAddress.$Properties[]|null);

                auditKeepMs?: (number|null);

                accessCa?: (skep.v1.AccessCa.$Properties|null);

                accessPort?: (skep.v1.AccessPort.$Properties|null);

                claims?: (skep.v1.Claims.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Cluster.$Properties;
        }

        interface IClaims extends skep.v1.Claims.$Properties {
        }

        class Claims {

            constructor(properties?: skep.v1.Claims.$Properties);

            $unknowns?: Uint8Array[];

            routes: skep.v1.RouteClaim.$Properties[];

            ports: skep.v1.PortClaim.$Properties[];

            static encode(message: skep.v1.Claims.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Claims & skep.v1.Claims.$Shape;
        }

        namespace Claims {

            interface $Properties {

                routes?: (skep.v1.RouteClaim.$Properties[]|null);

                ports?: (skep.v1.PortClaim.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Claims.$Properties;
        }

        interface IRouteClaim extends skep.v1.RouteClaim.$Properties {
        }

        class RouteClaim {

            constructor(properties?: skep.v1.RouteClaim.$Properties);

            $unknowns?: Uint8Array[];

            place: string;

            rules: string[];

            service: string;

            owner: string;

            static encode(message: skep.v1.RouteClaim.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RouteClaim & skep.v1.RouteClaim.$Shape;
        }

        namespace RouteClaim {

            interface $Properties {

                place?: (string|null);

                rules?: (string[]|null);

                service?: (string|null);

                owner?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RouteClaim.$Properties;
        }

        interface IPortClaim extends skep.v1.PortClaim.$Properties {
        }

        class PortClaim {

            constructor(properties?: skep.v1.PortClaim.$Properties);

            $unknowns?: Uint8Array[];

            mapping: string;

            addresses: string[];

            service: string;

            stack: string;

            static encode(message: skep.v1.PortClaim.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.PortClaim & skep.v1.PortClaim.$Shape;
        }

        namespace PortClaim {

            interface $Properties {

                mapping?: (string|null);

                addresses?: (string[]|null);

                service?: (string|null);

                stack?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.PortClaim.$Properties;
        }

        interface IHttpTrust extends skep.v1.HttpTrust.$Properties {
        }

        class HttpTrust {

            constructor(properties?: skep.v1.HttpTrust.$Properties);

            $unknowns?: Uint8Array[];

            networks: string[];

            header: string;

            proxyProtocol: boolean;

            static encode(message: skep.v1.HttpTrust.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.HttpTrust & skep.v1.HttpTrust.$Shape;
        }

        namespace HttpTrust {

            interface $Properties {

                networks?: (string[]|null);

                header?: (string|null);

                proxyProtocol?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.HttpTrust.$Properties;
        }

        interface IClusterRestore extends skep.v1.ClusterRestore.$Properties {
        }

        class ClusterRestore {

            constructor(properties?: skep.v1.ClusterRestore.$Properties);

            $unknowns?: Uint8Array[];

            backupMs: number;

            atMs: number;

            lostNodes: string[];

            static encode(message: skep.v1.ClusterRestore.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ClusterRestore & skep.v1.ClusterRestore.$Shape;
        }

        namespace ClusterRestore {

            interface $Properties {

                backupMs?: (number|null);

                atMs?: (number|null);

                lostNodes?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ClusterRestore.$Properties;
        }

        interface IAwaitedVolume extends skep.v1.AwaitedVolume.$Properties {
        }

        class AwaitedVolume {

            constructor(properties?: skep.v1.AwaitedVolume.$Properties);

            $unknowns?: Uint8Array[];

            name: string;

            nodeIds: string[];

            path: string;

            isHeld: boolean;

            static encode(message: skep.v1.AwaitedVolume.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AwaitedVolume & skep.v1.AwaitedVolume.$Shape;
        }

        namespace AwaitedVolume {

            interface $Properties {

                name?: (string|null);

                nodeIds?: (string[]|null);

                path?: (string|null);

                isHeld?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AwaitedVolume.$Properties;
        }

        interface IBackupDrill extends skep.v1.BackupDrill.$Properties {
        }

        class BackupDrill {

            constructor(properties?: skep.v1.BackupDrill.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            schedule: string;

            timezone: string;

            sinceMs: number;

            place?: (skep.v1.DrillPlace.$Properties|null);

            run?: (skep.v1.DrillRun.$Properties|null);

            last?: (skep.v1.DrillOutcome.$Properties|null);

            static encode(message: skep.v1.BackupDrill.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.BackupDrill & skep.v1.BackupDrill.$Shape;
        }

        namespace BackupDrill {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                schedule?: (string|null);

                timezone?: (string|null);

                sinceMs?: (number|null);

                place?: (skep.v1.DrillPlace.$Properties|null);

                run?: (skep.v1.DrillRun.$Properties|null);

                last?: (skep.v1.DrillOutcome.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.BackupDrill.$Properties;
        }

        interface IDrillPlace extends skep.v1.DrillPlace.$Properties {
        }

        class DrillPlace {

            constructor(properties?: skep.v1.DrillPlace.$Properties);

            $unknowns?: Uint8Array[];

            nodeId: string;

            scratch: string;

            static encode(message: skep.v1.DrillPlace.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.DrillPlace & skep.v1.DrillPlace.$Shape;
        }

        namespace DrillPlace {

            interface $Properties {

                nodeId?: (string|null);

                scratch?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.DrillPlace.$Properties;
        }

        interface IDrillRun extends skep.v1.DrillRun.$Properties {
        }

        class DrillRun {

            constructor(properties?: skep.v1.DrillRun.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            nodeId: string;

            scratch: string;

            startedMs: number;

            static encode(message: skep.v1.DrillRun.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.DrillRun & skep.v1.DrillRun.$Shape;
        }

        namespace DrillRun {

            interface $Properties {

                id?: (string|null);

                nodeId?: (string|null);

                scratch?: (string|null);

                startedMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.DrillRun.$Properties;
        }

        interface IDrillOutcome extends skep.v1.DrillOutcome.$Properties {
        }

        class DrillOutcome {

            constructor(properties?: skep.v1.DrillOutcome.$Properties);

            $unknowns?: Uint8Array[];

            runId: string;

            hostname: string;

            startedMs: number;

            endedMs: number;

            error: string;

            report: string;

            static encode(message: skep.v1.DrillOutcome.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.DrillOutcome & skep.v1.DrillOutcome.$Shape;
        }

        namespace DrillOutcome {

            interface $Properties {

                runId?: (string|null);

                hostname?: (string|null);

                startedMs?: (number|null);

                endedMs?: (number|null);

                error?: (string|null);

                report?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.DrillOutcome.$Properties;
        }

        interface ISuccession extends skep.v1.Succession.$Properties {
        }

        class Succession {

            constructor(properties?: skep.v1.Succession.$Properties);

            $unknowns?: Uint8Array[];

            founderId: string;

            atMs: number;

            isRestore: boolean;

            former: skep.v1.FormerManager.$Properties[];

            static encode(message: skep.v1.Succession.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Succession & skep.v1.Succession.$Shape;
        }

        namespace Succession {

            interface $Properties {

                founderId?: (string|null);

                atMs?: (number|null);

                isRestore?: (boolean|null);

                former?: (skep.v1.FormerManager.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Succession.$Properties;
        }

        interface IFormerManager extends skep.v1.FormerManager.$Properties {
        }

        class FormerManager {

            constructor(properties?: skep.v1.FormerManager.$Properties);

            $unknowns?: Uint8Array[];

            nodeId: string;

            addr: string;

            static encode(message: skep.v1.FormerManager.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.FormerManager & skep.v1.FormerManager.$Shape;
        }

        namespace FormerManager {

            interface $Properties {

                nodeId?: (string|null);

                addr?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.FormerManager.$Properties;
        }

        interface IFloatingAddress extends skep.v1.FloatingAddress.$Properties {
        }

        class FloatingAddress {

            constructor(properties?: skep.v1.FloatingAddress.$Properties);

            $unknowns?: Uint8Array[];

            address: string;

            prefix: number;

            routerId: number;

            device: string;

            byScript: boolean;

            asksLeader: boolean;

            static encode(message: skep.v1.FloatingAddress.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.FloatingAddress & skep.v1.FloatingAddress.$Shape;
        }

        namespace FloatingAddress {

            interface $Properties {

                address?: (string|null);

                prefix?: (number|null);

                routerId?: (number|null);

                device?: (string|null);

                byScript?: (boolean|null);

                asksLeader?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.FloatingAddress.$Properties;
        }

        interface IAccess extends skep.v1.Access.$Properties {
        }

        class Access {

            constructor(properties?: skep.v1.Access.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            name: string;

            role: string;

            stacks: string[];

            grants: string[];

            expiresMs: number;

            keyDigest: string;

            tokenDigest: string;

            trust?: (skep.v1.AccessTrust.$Properties|null);

            waits: boolean;

            static encode(message: skep.v1.Access.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Access & skep.v1.Access.$Shape;
        }

        namespace Access {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                name?: (string|null);

                role?: (string|null);

                stacks?: (string[]|null);

                grants?: (string[]|null);

                expiresMs?: (number|null);

                keyDigest?: (string|null);

                tokenDigest?: (string|null);

                trust?: (skep.v1.AccessTrust.$Properties|null);

                waits?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Access.$Properties;
        }

        interface IAccessTrust extends skep.v1.AccessTrust.$Properties {
        }

        class AccessTrust {

            constructor(properties?: skep.v1.AccessTrust.$Properties);

            $unknowns?: Uint8Array[];

            issuer: string;

            claims: string[];

            certificateMs: number;

            audience: string;

            caPem: string;

            static encode(message: skep.v1.AccessTrust.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AccessTrust & skep.v1.AccessTrust.$Shape;
        }

        namespace AccessTrust {

            interface $Properties {

                issuer?: (string|null);

                claims?: (string[]|null);

                certificateMs?: (number|null);

                audience?: (string|null);

                caPem?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AccessTrust.$Properties;
        }

        interface IAccessCa extends skep.v1.AccessCa.$Properties {
        }

        class AccessCa {

            constructor(properties?: skep.v1.AccessCa.$Properties);

            $unknowns?: Uint8Array[];

            certPem: string;

            keyPem: string;

            static encode(message: skep.v1.AccessCa.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AccessCa & skep.v1.AccessCa.$Shape;
        }

        namespace AccessCa {

            interface $Properties {

                certPem?: (string|null);

                keyPem?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AccessCa.$Properties;
        }

        interface IAccessPort extends skep.v1.AccessPort.$Properties {
        }

        class AccessPort {

            constructor(properties?: skep.v1.AccessPort.$Properties);

            $unknowns?: Uint8Array[];

            port: number;

            names: string[];

            static encode(message: skep.v1.AccessPort.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AccessPort & skep.v1.AccessPort.$Shape;
        }

        namespace AccessPort {

            interface $Properties {

                port?: (number|null);

                names?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AccessPort.$Properties;
        }

        interface IOwnedStack extends skep.v1.OwnedStack.$Properties {
        }

        class OwnedStack {

            constructor(properties?: skep.v1.OwnedStack.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            owner: string;

            removedServices: string[];

            removedRuns: string[];

            grants: string[];

            preview?: (skep.v1.Preview.$Properties|null);

            static encode(message: skep.v1.OwnedStack.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.OwnedStack & skep.v1.OwnedStack.$Shape;
        }

        namespace OwnedStack {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                owner?: (string|null);

                removedServices?: (string[]|null);

                removedRuns?: (string[]|null);

                grants?: (string[]|null);

                preview?: (skep.v1.Preview.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.OwnedStack.$Properties;
        }

        interface IPreview extends skep.v1.Preview.$Properties {
        }

        class Preview {

            constructor(properties?: skep.v1.Preview.$Properties);

            $unknowns?: Uint8Array[];

            parent: string;

            name: string;

            expiresMs: number;

            removedMs: number;

            volumes: skep.v1.PreviewVolume.$Properties[];

            isReset: boolean;

            sparedNodeIds: string[];

            isConfined: boolean;

            openHosts: string[];

            static encode(message: skep.v1.Preview.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Preview & skep.v1.Preview.$Shape;
        }

        namespace Preview {

            interface $Properties {

                parent?: (string|null);

                name?: (string|null);

                expiresMs?: (number|null);

                removedMs?: (number|null);

                volumes?: (skep.v1.PreviewVolume.$Properties[]|null);

                isReset?: (boolean|null);

                sparedNodeIds?: (string[]|null);

                isConfined?: (boolean|null);

                openHosts?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Preview.$Properties;
        }

        interface IPreviewVolume extends skep.v1.PreviewVolume.$Properties {
        }

        class PreviewVolume {

            constructor(properties?: skep.v1.PreviewVolume.$Properties);

            $unknowns?: Uint8Array[];

            name: string;

            source: string;

            static encode(message: skep.v1.PreviewVolume.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.PreviewVolume & skep.v1.PreviewVolume.$Shape;
        }

        namespace PreviewVolume {

            interface $Properties {

                name?: (string|null);

                source?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.PreviewVolume.$Properties;
        }

        interface IPreviewSettings extends skep.v1.PreviewSettings.$Properties {
        }

        class PreviewSettings {

            constructor(properties?: skep.v1.PreviewSettings.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            domain: string;

            tlsSecret: string;

            authSecret: string;

            max: number;

            lifeMs: number;

            grants: string[];

            sharedVariables: string[];

            openHosts: string[];

            static encode(message: skep.v1.PreviewSettings.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.PreviewSettings & skep.v1.PreviewSettings.$Shape;
        }

        namespace PreviewSettings {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                domain?: (string|null);

                tlsSecret?: (string|null);

                authSecret?: (string|null);

                max?: (number|null);

                lifeMs?: (number|null);

                grants?: (string[]|null);

                sharedVariables?: (string[]|null);

                openHosts?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.PreviewSettings.$Properties;
        }

        interface IOwnedVolume extends skep.v1.OwnedVolume.$Properties {
        }

        class OwnedVolume {

            constructor(properties?: skep.v1.OwnedVolume.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            owner: string;

            isNew: boolean;

            hasOptions: boolean;

            identities: string[];

            olderNodeIds: string[];

            static encode(message: skep.v1.OwnedVolume.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.OwnedVolume & skep.v1.OwnedVolume.$Shape;
        }

        namespace OwnedVolume {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                owner?: (string|null);

                isNew?: (boolean|null);

                hasOptions?: (boolean|null);

                identities?: (string[]|null);

                olderNodeIds?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.OwnedVolume.$Properties;
        }

        interface IUploadedImage extends skep.v1.UploadedImage.$Properties {
        }

        class UploadedImage {

            constructor(properties?: skep.v1.UploadedImage.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            owner: string;

            name: string;

            digest: string;

            number: number;

            engineId: string;

            os: string;

            architecture: string;

            static encode(message: skep.v1.UploadedImage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.UploadedImage & skep.v1.UploadedImage.$Shape;
        }

        namespace UploadedImage {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                owner?: (string|null);

                name?: (string|null);

                digest?: (string|null);

                number?: (number|null);

                engineId?: (string|null);

                os?: (string|null);

                architecture?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.UploadedImage.$Properties;
        }

        interface IAuditRecord extends skep.v1.AuditRecord.$Properties {
        }

        class AuditRecord {

            constructor(properties?: skep.v1.AuditRecord.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            who: string;

            from: string;

            action: string;

            subject: string;

            changes: skep.v1.AuditChange.$Properties[];

            refusal: string;

            stacks: string[];

            owners: string[];

            omitted: number;

            atMs: number;

            static encode(message: skep.v1.AuditRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AuditRecord & skep.v1.AuditRecord.$Shape;
        }

        namespace AuditRecord {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                who?: (string|null);

                from?: (string|null);

                action?: (string|null);

                subject?: (string|null);

                changes?: (skep.v1.AuditChange.$Properties[]|null);

                refusal?: (string|null);

                stacks?: (string[]|null);

                owners?: (string[]|null);

                omitted?: (number|null);

                atMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AuditRecord.$Properties;
        }

        interface IAuditChange extends skep.v1.AuditChange.$Properties {
        }

        class AuditChange {

            constructor(properties?: skep.v1.AuditChange.$Properties);

            $unknowns?: Uint8Array[];

            verb: string;

            kind: string;

            name: string;

            fields: string[];

            static encode(message: skep.v1.AuditChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AuditChange & skep.v1.AuditChange.$Shape;
        }

        namespace AuditChange {

            interface $Properties {

                verb?: (string|null);

                kind?: (string|null);

                name?: (string|null);

                fields?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AuditChange.$Properties;
        }

        interface IReceiver extends skep.v1.Receiver.$Properties {
        }

        class Receiver {

            constructor(properties?: skep.v1.Receiver.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            name: string;

            url: string;

            format: string;

            secret: string;

            caPem: Uint8Array;

            severity: string;

            wantsDeploys: boolean;

            wantsLogs: boolean;

            outbox?: (skep.v1.Outbox.$Properties|null);

            isHeartbeat: boolean;

            static encode(message: skep.v1.Receiver.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Receiver & skep.v1.Receiver.$Shape;
        }

        namespace Receiver {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                name?: (string|null);

                url?: (string|null);

                format?: (string|null);

                secret?: (string|null);

                caPem?: (Uint8Array|null);

                severity?: (string|null);

                wantsDeploys?: (boolean|null);

                wantsLogs?: (boolean|null);

                outbox?: (skep.v1.Outbox.$Properties|null);

                isHeartbeat?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Receiver.$Properties;
        }

        interface IOutbox extends skep.v1.Outbox.$Properties {
        }

        class Outbox {

            constructor(properties?: skep.v1.Outbox.$Properties);

            $unknowns?: Uint8Array[];

            problems: skep.v1.TrackedProblem.$Properties[];

            deploys: skep.v1.Deploy.$Properties[];

            deploysIndex: number;

            omitted: number;

            pending?: (skep.v1.PendingMessage.$Properties|null);

            spentUntilMs: number;

            failures: number;

            retryMs: number;

            succeededMs: number;

            failed?: (skep.v1.FailedAttempt.$Properties|null);

            static encode(message: skep.v1.Outbox.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Outbox & skep.v1.Outbox.$Shape;
        }

        namespace Outbox {

            interface $Properties {

                problems?: (skep.v1.TrackedProblem.$Properties[]|null);

                deploys?: (skep.v1.Deploy.$Properties[]|null);

                deploysIndex?: (number|null);

                omitted?: (number|null);

                pending?: (skep.v1.PendingMessage.$Properties|null);

                spentUntilMs?: (number|null);

                failures?: (number|null);

                retryMs?: (number|null);

                succeededMs?: (number|null);

                failed?: (skep.v1.FailedAttempt.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Outbox.$Properties;
        }

        interface ITrackedProblem extends skep.v1.TrackedProblem.$Properties {
        }

        class TrackedProblem {

            constructor(properties?: skep.v1.TrackedProblem.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            kind: string;

            severity: string;

            title: string;

            cause: string;

            startedMs: number;

            services: string[];

            seenMs: number;

            goneMs: number;

            told: string;

            times: number;

            spells: number;

            listedId: string;

            likeness: string;

            reach: number;

            toldReach: number;

            static encode(message: skep.v1.TrackedProblem.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TrackedProblem & skep.v1.TrackedProblem.$Shape;
        }

        namespace TrackedProblem {

            interface $Properties {

                id?: (string|null);

                kind?: (string|null);

                severity?: (string|null);

                title?: (string|null);

                cause?: (string|null);

                startedMs?: (number|null);

                services?: (string[]|null);

                seenMs?: (number|null);

                goneMs?: (number|null);

                told?: (string|null);

                times?: (number|null);

                spells?: (number|null);

                listedId?: (string|null);

                likeness?: (string|null);

                reach?: (number|null);

                toldReach?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TrackedProblem.$Properties;
        }

        interface IDeploy extends skep.v1.Deploy.$Properties {
        }

        class Deploy {

            constructor(properties?: skep.v1.Deploy.$Properties);

            $unknowns?: Uint8Array[];

            stack: string;

            service: string;

            version: number;

            atMs: number;

            cause: string;

            by: string;

            changed: string[];

            static encode(message: skep.v1.Deploy.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Deploy & skep.v1.Deploy.$Shape;
        }

        namespace Deploy {

            interface $Properties {

                stack?: (string|null);

                service?: (string|null);

                version?: (number|null);

                atMs?: (number|null);

                cause?: (string|null);

                by?: (string|null);

                changed?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Deploy.$Properties;
        }

        interface IPendingMessage extends skep.v1.PendingMessage.$Properties {
        }

        class PendingMessage {

            constructor(properties?: skep.v1.PendingMessage.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            createdMs: number;

            newsJson: Uint8Array;

            static encode(message: skep.v1.PendingMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.PendingMessage & skep.v1.PendingMessage.$Shape;
        }

        namespace PendingMessage {

            interface $Properties {

                id?: (string|null);

                createdMs?: (number|null);

                newsJson?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.PendingMessage.$Properties;
        }

        interface IFailedAttempt extends skep.v1.FailedAttempt.$Properties {
        }

        class FailedAttempt {

            constructor(properties?: skep.v1.FailedAttempt.$Properties);

            $unknowns?: Uint8Array[];

            atMs: number;

            reason: string;

            static encode(message: skep.v1.FailedAttempt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.FailedAttempt & skep.v1.FailedAttempt.$Shape;
        }

        namespace FailedAttempt {

            interface $Properties {

                atMs?: (number|null);

                reason?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.FailedAttempt.$Properties;
        }

        interface INodeMemory extends skep.v1.NodeMemory.$Properties {
        }

        class NodeMemory {

            constructor(properties?: skep.v1.NodeMemory.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            totalBytes: number;

            otherBytes: number;

            machine: string;

            static encode(message: skep.v1.NodeMemory.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NodeMemory & skep.v1.NodeMemory.$Shape;
        }

        namespace NodeMemory {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                totalBytes?: (number|null);

                otherBytes?: (number|null);

                machine?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NodeMemory.$Properties;
        }

        interface IServiceMemory extends skep.v1.ServiceMemory.$Properties {
        }

        class ServiceMemory {

            constructor(properties?: skep.v1.ServiceMemory.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            meta?: (skep.v1.Meta.$Properties|null);

            sizes: skep.v1.TaskSize.$Properties[];

            kill?: (skep.v1.MemoryKill.$Properties|null);

            static encode(message: skep.v1.ServiceMemory.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ServiceMemory & skep.v1.ServiceMemory.$Shape;
        }

        namespace ServiceMemory {

            interface $Properties {

                id?: (string|null);

                meta?: (skep.v1.Meta.$Properties|null);

                sizes?: (skep.v1.TaskSize.$Properties[]|null);

                kill?: (skep.v1.MemoryKill.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ServiceMemory.$Properties;
        }

        interface ITaskSize extends skep.v1.TaskSize.$Properties {
        }

        class TaskSize {

            constructor(properties?: skep.v1.TaskSize.$Properties);

            $unknowns?: Uint8Array[];

            specVersion: number;

            bytes: number;

            startBytes: number;

            isEarly: boolean;

            static encode(message: skep.v1.TaskSize.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TaskSize & skep.v1.TaskSize.$Shape;
        }

        namespace TaskSize {

            interface $Properties {

                specVersion?: (number|null);

                bytes?: (number|null);

                startBytes?: (number|null);

                isEarly?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TaskSize.$Properties;
        }

        interface IMemoryKill extends skep.v1.MemoryKill.$Properties {
        }

        class MemoryKill {

            constructor(properties?: skep.v1.MemoryKill.$Properties);

            $unknowns?: Uint8Array[];

            atMs: number;

            nodeId: string;

            static encode(message: skep.v1.MemoryKill.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.MemoryKill & skep.v1.MemoryKill.$Shape;
        }

        namespace MemoryKill {

            interface $Properties {

                atMs?: (number|null);

                nodeId?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.MemoryKill.$Properties;
        }

        interface IStoreObject extends skep.v1.StoreObject.$Properties {
        }

        class StoreObject {

            constructor(properties?: skep.v1.StoreObject.$Properties);

            $unknowns?: Uint8Array[];

            node?: (skep.v1.Node.$Properties|null);

            service?: (skep.v1.Service.$Properties|null);

            task?: (skep.v1.Task.$Properties|null);

            network?: (skep.v1.Network.$Properties|null);

            cluster?: (skep.v1.Cluster.$Properties|null);

            secret?: (skep.v1.Secret.$Properties|null);

            config?: (skep.v1.Config.$Properties|null);

            specRevision?: (skep.v1.SpecRevision.$Properties|null);

            volumeHome?: (skep.v1.VolumeHome.$Properties|null);

            stackVersion?: (skep.v1.StackVersion.$Properties|null);

            volumeMove?: (skep.v1.VolumeMove.$Properties|null);

            volumeBackup?: (skep.v1.VolumeBackup.$Properties|null);

            hostCertificate?: (skep.v1.HostCertificate.$Properties|null);

            receiver?: (skep.v1.Receiver.$Properties|null);

            volumeCopy?: (skep.v1.VolumeCopy.$Properties|null);

            lastingVolume?: (skep.v1.LastingVolume.$Properties|null);

            backupRepository?: (skep.v1.BackupRepository.$Properties|null);

            clusterBackup?: (skep.v1.ClusterBackup.$Properties|null);

            backupDrill?: (skep.v1.BackupDrill.$Properties|null);

            access?: (skep.v1.Access.$Properties|null);

            ownedStack?: (skep.v1.OwnedStack.$Properties|null);

            ownedVolume?: (skep.v1.OwnedVolume.$Properties|null);

            auditRecord?: (skep.v1.AuditRecord.$Properties|null);

            uploadedImage?: (skep.v1.UploadedImage.$Properties|null);

            mountRecord?: (skep.v1.MountRecord.$Properties|null);

            stackOrigin?: (skep.v1.StackOrigin.$Properties|null);

            stackCommand?: (skep.v1.StackCommand.$Properties|null);

            previewSettings?: (skep.v1.PreviewSettings.$Properties|null);

            stackVariables?: (skep.v1.StackVariables.$Properties|null);

            nodeMemory?: (skep.v1.NodeMemory.$Properties|null);

            serviceMemory?: (skep.v1.ServiceMemory.$Properties|null);

            level: number;

            object?: ("node"|"service"|"task"|"network"|"cluster"|"secret"|"config"|"specRevision"|"volumeHome"|"stackVersion"|"volumeMove"|"volumeBackup"|"hostCertificate"|"receiver"|"volumeCopy"|"lastingVolume"|"backupRepository"|"clusterBackup"|"backupDrill"|"access"|"ownedStack"|"ownedVolume"|"auditRecord"|"uploadedImage"|"mountRecord"|"stackOrigin"|"stackCommand"|"previewSettings"|"stackVariables"|"nodeMemory"|"serviceMemory");

            static encode(message: skep.v1.StoreObject.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StoreObject & skep.v1.StoreObject.$Shape;
        }

        namespace StoreObject {

            interface $Properties {

                node?: (skep.v1.Node.$Properties|null);

                service?: (skep.v1.Service.$Properties|null);

                task?: (skep.v1.Task.$Properties|null);

                network?: (skep.v1.Network.$Properties|null);

                cluster?: (skep.v1.Cluster.$Properties|null);

                secret?: (skep.v1.Secret.$Properties|null);

                config?: (skep.v1.Config.$Properties|null);

                specRevision?: (skep.v1.SpecRevision.$Properties|null);

                volumeHome?: (skep.v1.VolumeHome.$Properties|null);

                stackVersion?: (skep.v1.StackVersion.$Properties|null);

                volumeMove?: (skep.v1.VolumeMove.$Properties|null);

                volumeBackup?: (skep.v1.VolumeBackup.$Properties|null);

                hostCertificate?: (skep.v1.HostCertificate.$Properties|null);

                receiver?: (skep.v1.Receiver.$Properties|null);

                volumeCopy?: (skep.v1.VolumeCopy.$Properties|null);

                lastingVolume?: (skep.v1.LastingVolume.$Properties|null);

                backupRepository?: (skep.v1.BackupRepository.$Properties|null);

                clusterBackup?: (skep.v1.ClusterBackup.$Properties|null);

                backupDrill?: (skep.v1.BackupDrill.$Properties|null);

                access?: (skep.v1.Access.$Properties|null);

                ownedStack?: (skep.v1.OwnedStack.$Properties|null);

                ownedVolume?: (skep.v1.OwnedVolume.$Properties|null);

                auditRecord?: (skep.v1.AuditRecord.$Properties|null);

                uploadedImage?: (skep.v1.UploadedImage.$Properties|null);

                mountRecord?: (skep.v1.MountRecord.$Properties|null);

                stackOrigin?: (skep.v1.StackOrigin.$Properties|null);

                stackCommand?: (skep.v1.StackCommand.$Properties|null);

                previewSettings?: (skep.v1.PreviewSettings.$Properties|null);

                stackVariables?: (skep.v1.StackVariables.$Properties|null);

                nodeMemory?: (skep.v1.NodeMemory.$Properties|null);

                serviceMemory?: (skep.v1.ServiceMemory.$Properties|null);

                level?: (number|null);

                object?: ("node"|"service"|"task"|"network"|"cluster"|"secret"|"config"|"specRevision"|"volumeHome"|"stackVersion"|"volumeMove"|"volumeBackup"|"hostCertificate"|"receiver"|"volumeCopy"|"lastingVolume"|"backupRepository"|"clusterBackup"|"backupDrill"|"access"|"ownedStack"|"ownedVolume"|"auditRecord"|"uploadedImage"|"mountRecord"|"stackOrigin"|"stackCommand"|"previewSettings"|"stackVariables"|"nodeMemory"|"serviceMemory");

                $unknowns?: Uint8Array[];
            }

            type $Shape = {
              node?: skep.v1.Node.$Shape|null;
              service?: skep.v1.Service.$Shape|null;
              task?: skep.v1.Task.$Shape|null;
              network?: skep.v1.Network.$Shape|null;
              cluster?: skep.v1.Cluster.$Shape|null;
              secret?: skep.v1.Secret.$Shape|null;
              config?: skep.v1.Config.$Shape|null;
              specRevision?: skep.v1.SpecRevision.$Shape|null;
              volumeHome?: skep.v1.VolumeHome.$Shape|null;
              stackVersion?: skep.v1.StackVersion.$Shape|null;
              volumeMove?: skep.v1.VolumeMove.$Shape|null;
              volumeBackup?: skep.v1.VolumeBackup.$Shape|null;
              hostCertificate?: skep.v1.HostCertificate.$Shape|null;
              receiver?: skep.v1.Receiver.$Shape|null;
              volumeCopy?: skep.v1.VolumeCopy.$Shape|null;
              lastingVolume?: skep.v1.LastingVolume.$Shape|null;
              backupRepository?: skep.v1.BackupRepository.$Shape|null;
              clusterBackup?: skep.v1.ClusterBackup.$Shape|null;
              backupDrill?: skep.v1.BackupDrill.$Shape|null;
              access?: skep.v1.Access.$Shape|null;
              ownedStack?: skep.v1.OwnedStack.$Shape|null;
              ownedVolume?: skep.v1.OwnedVolume.$Shape|null;
              auditRecord?: skep.v1.AuditRecord.$Shape|null;
              uploadedImage?: skep.v1.UploadedImage.$Shape|null;
              mountRecord?: skep.v1.MountRecord.$Shape|null;
              stackOrigin?: skep.v1.StackOrigin.$Shape|null;
              stackCommand?: skep.v1.StackCommand.$Shape|null;
              previewSettings?: skep.v1.PreviewSettings.$Shape|null;
              stackVariables?: skep.v1.StackVariables.$Shape|null;
              nodeMemory?: skep.v1.NodeMemory.$Shape|null;
              serviceMemory?: skep.v1.ServiceMemory.$Shape|null;
              level?: number|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ object?: undefined; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "node"; node: skep.v1.Node.$Shape; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "service"; node?: null; service: skep.v1.Service.$Shape; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "task"; node?: null; service?: null; task: skep.v1.Task.$Shape; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "network"; node?: null; service?: null; task?: null; network: skep.v1.Network.$Shape; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "cluster"; node?: null; service?: null; task?: null; network?: null; cluster: skep.v1.Cluster.$Shape; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "secret"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret: skep.v1.Secret.$Shape; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "config"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config: skep.v1.Config.$Shape; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "specRevision"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision: skep.v1.SpecRevision.$Shape; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "volumeHome"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome: skep.v1.VolumeHome.$Shape; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "stackVersion"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion: skep.v1.StackVersion.$Shape; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "volumeMove"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove: skep.v1.VolumeMove.$Shape; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "volumeBackup"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup: skep.v1.VolumeBackup.$Shape; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "hostCertificate"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate: skep.v1.HostCertificate.$Shape; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "receiver"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver: skep.v1.Receiver.$Shape; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "volumeCopy"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy: skep.v1.VolumeCopy.$Shape; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "lastingVolume"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume: skep.v1.LastingVolume.$Shape; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "backupRepository"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository: skep.v1.BackupRepository.$Shape; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "clusterBackup"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup: skep.v1.ClusterBackup.$Shape; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "backupDrill"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill: skep.v1.BackupDrill.$Shape; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "access"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access: skep.v1.Access.$Shape; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "ownedStack"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack: skep.v1.OwnedStack.$Shape; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "ownedVolume"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume: skep.v1.OwnedVolume.$Shape; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "auditRecord"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord: skep.v1.AuditRecord.$Shape; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "uploadedImage"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage: skep.v1.UploadedImage.$Shape; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "mountRecord"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord: skep.v1.MountRecord.$Shape; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "stackOrigin"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin: skep.v1.StackOrigin.$Shape; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "stackCommand"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand: skep.v1.StackCommand.$Shape; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "previewSettings"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings: skep.v1.PreviewSettings.$Shape; stackVariables?: null; nodeMemory?: null; serviceMemory?: null }|{ object?: "stackVariables"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables: skep.v1.StackVariables.$Shape; nodeMemory?: null; serviceMemory?: null }|{ object?: "nodeMemory"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory: skep.v1.NodeMemory.$Shape; serviceMemory?: null }|{ object?: "serviceMemory"; node?: null; service?: null; task?: null; network?: null; cluster?: null; secret?: null; config?: null; specRevision?: null; volumeHome?: null; stackVersion?: null; volumeMove?: null; volumeBackup?: null; hostCertificate?: null; receiver?: null; volumeCopy?: null; lastingVolume?: null; backupRepository?: null; clusterBackup?: null; backupDrill?: null; access?: null; ownedStack?: null; ownedVolume?: null; auditRecord?: null; uploadedImage?: null; mountRecord?: null; stackOrigin?: null; stackCommand?: null; previewSettings?: null; stackVariables?: null; nodeMemory?: null; serviceMemory: skep.v1.ServiceMemory.$Shape })
            );
        }

        interface ITaskDelta extends skep.v1.TaskDelta.$Properties {
        }

        class TaskDelta {

            constructor(properties?: skep.v1.TaskDelta.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            status?: (skep.v1.TaskStatus.$Properties|null);

            nodeId: string;

            desiredState: number;

            updatedMs: number;

            assignedGeneric: skep.v1.GenericResource.$Properties[];

            setsAssignedGeneric: boolean;

            milestonesMs: number[];

            static encode(message: skep.v1.TaskDelta.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TaskDelta & skep.v1.TaskDelta.$Shape;
        }

        namespace TaskDelta {

            interface $Properties {

                id?: (string|null);

                status?: (skep.v1.TaskStatus.$Properties|null);

                nodeId?: (string|null);

                desiredState?: (number|null);

                updatedMs?: (number|null);

                assignedGeneric?: (skep.v1.GenericResource.$Properties[]|null);

                setsAssignedGeneric?: (boolean|null);

                milestonesMs?: (number[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TaskDelta.$Properties;
        }

        interface IRemoval extends skep.v1.Removal.$Properties {
        }

        class Removal {

            constructor(properties?: skep.v1.Removal.$Properties);

            $unknowns?: Uint8Array[];

            table: string;

            id: string;

            static encode(message: skep.v1.Removal.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Removal & skep.v1.Removal.$Shape;
        }

        namespace Removal {

            interface $Properties {

                table?: (string|null);

                id?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Removal.$Properties;
        }

        interface IStoreAction extends skep.v1.StoreAction.$Properties {
        }

        class StoreAction {

            constructor(properties?: skep.v1.StoreAction.$Properties);

            $unknowns?: Uint8Array[];

            create?: (skep.v1.StoreObject.$Properties|null);

            update?: (skep.v1.StoreObject.$Properties|null);

            remove?: (skep.v1.Removal.$Properties|null);

            taskDelta?: (skep.v1.TaskDelta.$Properties|null);

            action?: ("create"|"update"|"remove"|"taskDelta");

            static encode(message: skep.v1.StoreAction.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StoreAction & skep.v1.StoreAction.$Shape;
        }

        namespace StoreAction {

            interface $Properties {

                create?: (skep.v1.StoreObject.$Properties|null);

                update?: (skep.v1.StoreObject.$Properties|null);

                remove?: (skep.v1.Removal.$Properties|null);

                taskDelta?: (skep.v1.TaskDelta.$Properties|null);

                action?: ("create"|"update"|"remove"|"taskDelta");

                $unknowns?: Uint8Array[];
            }

            type $Shape = {
              create?: skep.v1.StoreObject.$Shape|null;
              update?: skep.v1.StoreObject.$Shape|null;
              remove?: skep.v1.Removal.$Shape|null;
              taskDelta?: skep.v1.TaskDelta.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ action?: undefined; create?: null; update?: null; remove?: null; taskDelta?: null }|{ action?: "create"; create: skep.v1.StoreObject.$Shape; update?: null; remove?: null; taskDelta?: null }|{ action?: "update"; create?: null; update: skep.v1.StoreObject.$Shape; remove?: null; taskDelta?: null }|{ action?: "remove"; create?: null; update?: null; remove: skep.v1.Removal.$Shape; taskDelta?: null }|{ action?: "taskDelta"; create?: null; update?: null; remove?: null; taskDelta: skep.v1.TaskDelta.$Shape })
            );
        }

        interface IStoreBatch extends skep.v1.StoreBatch.$Properties {
        }

        class StoreBatch {

            constructor(properties?: skep.v1.StoreBatch.$Properties);

            $unknowns?: Uint8Array[];

            actions: skep.v1.StoreAction.$Properties[];

            writtenMs: number;

            raftId: number;

            static encode(message: skep.v1.StoreBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StoreBatch & skep.v1.StoreBatch.$Shape;
        }

        namespace StoreBatch {

            interface $Properties {

                actions?: (skep.v1.StoreAction.$Properties[]|null);

                writtenMs?: (number|null);

                raftId?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = {
              actions?: skep.v1.StoreAction.$Shape[]|null;
              writtenMs?: number|null;
              raftId?: number|null;
              $unknowns?: Uint8Array[];
            };
        }

        interface IStoreSnapshotFrame extends skep.v1.StoreSnapshotFrame.$Properties {
        }

        class StoreSnapshotFrame {

            constructor(properties?: skep.v1.StoreSnapshotFrame.$Properties);

            $unknowns?: Uint8Array[];

            objects: skep.v1.StoreObject.$Properties[];

            static encode(message: skep.v1.StoreSnapshotFrame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StoreSnapshotFrame & skep.v1.StoreSnapshotFrame.$Shape;
        }

        namespace StoreSnapshotFrame {

            interface $Properties {

                objects?: (skep.v1.StoreObject.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = {
              objects?: skep.v1.StoreObject.$Shape[]|null;
              $unknowns?: Uint8Array[];
            };
        }

        interface IGetRootCaRequest extends skep.v1.GetRootCaRequest.$Properties {
        }

        class GetRootCaRequest {

            constructor(properties?: skep.v1.GetRootCaRequest.$Properties);

            $unknowns?: Uint8Array[];

            static encode(message: skep.v1.GetRootCaRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.GetRootCaRequest & skep.v1.GetRootCaRequest.$Shape;
        }

        namespace GetRootCaRequest {

            interface $Properties {

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.GetRootCaRequest.$Properties;
        }

        interface IGetRootCaResponse extends skep.v1.GetRootCaResponse.$Properties {
        }

        class GetRootCaResponse {

            constructor(properties?: skep.v1.GetRootCaResponse.$Properties);

            $unknowns?: Uint8Array[];

            certPem: Uint8Array;

            static encode(message: skep.v1.GetRootCaResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.GetRootCaResponse & skep.v1.GetRootCaResponse.$Shape;
        }

        namespace GetRootCaResponse {

            interface $Properties {

                certPem?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.GetRootCaResponse.$Properties;
        }

        interface IIssueNodeCertificateRequest extends skep.v1.IssueNodeCertificateRequest.$Properties {
        }

        class IssueNodeCertificateRequest {

            constructor(properties?: skep.v1.IssueNodeCertificateRequest.$Properties);

            $unknowns?: Uint8Array[];

            csrPem: Uint8Array;

            token: string;

            availability: string;

            addr: string;

            hostname: string;

            isBesideSwarm: boolean;

            lacksOverlays: boolean;

            whyNoWireguard: string;

            static encode(message: skep.v1.IssueNodeCertificateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.IssueNodeCertificateRequest & skep.v1.IssueNodeCertificateRequest.$Shape;
        }

        namespace IssueNodeCertificateRequest {

            interface $Properties {

                csrPem?: (Uint8Array|null);

                token?: (string|null);

                availability?: (string|null);

                addr?: (string|null);

                hostname?: (string|null);

                isBesideSwarm?: (boolean|null);

                lacksOverlays?: (boolean|null);

                whyNoWireguard?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.IssueNodeCertificateRequest.$Properties;
        }

        interface IIssueNodeCertificateResponse extends skep.v1.IssueNodeCertificateResponse.$Properties {
        }

        class IssueNodeCertificateResponse {

            constructor(properties?: skep.v1.IssueNodeCertificateResponse.$Properties);

            $unknowns?: Uint8Array[];

            nodeId: string;

            certPem: Uint8Array;

            rootCaPem: Uint8Array;

            role: string;

            clusterId: string;

            static encode(message: skep.v1.IssueNodeCertificateResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.IssueNodeCertificateResponse & skep.v1.IssueNodeCertificateResponse.$Shape;
        }

        namespace IssueNodeCertificateResponse {

            interface $Properties {

                nodeId?: (string|null);

                certPem?: (Uint8Array|null);

                rootCaPem?: (Uint8Array|null);

                role?: (string|null);

                clusterId?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.IssueNodeCertificateResponse.$Properties;
        }

        interface IReadmitNodeRequest extends skep.v1.ReadmitNodeRequest.$Properties {
        }

        class ReadmitNodeRequest {

            constructor(properties?: skep.v1.ReadmitNodeRequest.$Properties);

            $unknowns?: Uint8Array[];

            csrPem: Uint8Array;

            token: string;

            certPem: Uint8Array;

            static encode(message: skep.v1.ReadmitNodeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ReadmitNodeRequest & skep.v1.ReadmitNodeRequest.$Shape;
        }

        namespace ReadmitNodeRequest {

            interface $Properties {

                csrPem?: (Uint8Array|null);

                token?: (string|null);

                certPem?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ReadmitNodeRequest.$Properties;
        }

        interface IGetDataPathRequest extends skep.v1.GetDataPathRequest.$Properties {
        }

        class GetDataPathRequest {

            constructor(properties?: skep.v1.GetDataPathRequest.$Properties);

            $unknowns?: Uint8Array[];

            token: string;

            static encode(message: skep.v1.GetDataPathRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.GetDataPathRequest & skep.v1.GetDataPathRequest.$Shape;
        }

        namespace GetDataPathRequest {

            interface $Properties {

                token?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.GetDataPathRequest.$Properties;
        }

        interface IGetDataPathResponse extends skep.v1.GetDataPathResponse.$Properties {
        }

        class GetDataPathResponse {

            constructor(properties?: skep.v1.GetDataPathResponse.$Properties);

            $unknowns?: Uint8Array[];

            port: number;

            addressPools: string[];

            ingressSubnets: string[];

            static encode(message: skep.v1.GetDataPathResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.GetDataPathResponse & skep.v1.GetDataPathResponse.$Shape;
        }

        namespace GetDataPathResponse {

            interface $Properties {

                port?: (number|null);

                addressPools?: (string[]|null);

                ingressSubnets?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.GetDataPathResponse.$Properties;
        }

        interface IGetUnlockKeyRequest extends skep.v1.GetUnlockKeyRequest.$Properties {
        }

        class GetUnlockKeyRequest {

            constructor(properties?: skep.v1.GetUnlockKeyRequest.$Properties);

            $unknowns?: Uint8Array[];

            static encode(message: skep.v1.GetUnlockKeyRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.GetUnlockKeyRequest & skep.v1.GetUnlockKeyRequest.$Shape;
        }

        namespace GetUnlockKeyRequest {

            interface $Properties {

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.GetUnlockKeyRequest.$Properties;
        }

        interface IGetUnlockKeyResponse extends skep.v1.GetUnlockKeyResponse.$Properties {
        }

        class GetUnlockKeyResponse {

            constructor(properties?: skep.v1.GetUnlockKeyResponse.$Properties);

            $unknowns?: Uint8Array[];

            unlockKey: Uint8Array;

            version: number;

            static encode(message: skep.v1.GetUnlockKeyResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.GetUnlockKeyResponse & skep.v1.GetUnlockKeyResponse.$Shape;
        }

        namespace GetUnlockKeyResponse {

            interface $Properties {

                unlockKey?: (Uint8Array|null);

                version?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.GetUnlockKeyResponse.$Properties;
        }

        interface IStateQuestion extends skep.v1.StateQuestion.$Properties {
        }

        class StateQuestion {

            constructor(properties?: skep.v1.StateQuestion.$Properties);

            $unknowns?: Uint8Array[];

            hold?: (boolean|null);

            hash?: (skep.v1.HashQuestion.$Properties|null);

            list?: (skep.v1.StateKeys.$Properties|null);

            describe?: (skep.v1.StateKeys.$Properties|null);

            report?: (skep.v1.StateReport.$Properties|null);

            backup?: (boolean|null);

            handOverTo?: (number|null);

            more?: (boolean|null);

            question?: ("hold"|"hash"|"list"|"describe"|"report"|"backup"|"handOverTo"|"more");

            static encode(message: skep.v1.StateQuestion.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StateQuestion & skep.v1.StateQuestion.$Shape;
        }

        namespace StateQuestion {

            interface $Properties {

                hold?: (boolean|null);

                hash?: (skep.v1.HashQuestion.$Properties|null);

                list?: (skep.v1.StateKeys.$Properties|null);

                describe?: (skep.v1.StateKeys.$Properties|null);

                report?: (skep.v1.StateReport.$Properties|null);

                backup?: (boolean|null);

                handOverTo?: (number|null);

                more?: (boolean|null);

                question?: ("hold"|"hash"|"list"|"describe"|"report"|"backup"|"handOverTo"|"more");

                $unknowns?: Uint8Array[];
            }

            type $Shape = {
              hold?: boolean|null;
              hash?: skep.v1.HashQuestion.$Shape|null;
              list?: skep.v1.StateKeys.$Shape|null;
              describe?: skep.v1.StateKeys.$Shape|null;
              report?: skep.v1.StateReport.$Shape|null;
              backup?: boolean|null;
              handOverTo?: number|null;
              more?: boolean|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ question?: undefined; hold?: null; hash?: null; list?: null; describe?: null; report?: null; backup?: null; handOverTo?: null; more?: null }|{ question?: "hold"; hold: boolean; hash?: null; list?: null; describe?: null; report?: null; backup?: null; handOverTo?: null; more?: null }|{ question?: "hash"; hold?: null; hash: skep.v1.HashQuestion.$Shape; list?: null; describe?: null; report?: null; backup?: null; handOverTo?: null; more?: null }|{ question?: "list"; hold?: null; hash?: null; list: skep.v1.StateKeys.$Shape; describe?: null; report?: null; backup?: null; handOverTo?: null; more?: null }|{ question?: "describe"; hold?: null; hash?: null; list?: null; describe: skep.v1.StateKeys.$Shape; report?: null; backup?: null; handOverTo?: null; more?: null }|{ question?: "report"; hold?: null; hash?: null; list?: null; describe?: null; report: skep.v1.StateReport.$Shape; backup?: null; handOverTo?: null; more?: null }|{ question?: "backup"; hold?: null; hash?: null; list?: null; describe?: null; report?: null; backup: boolean; handOverTo?: null; more?: null }|{ question?: "handOverTo"; hold?: null; hash?: null; list?: null; describe?: null; report?: null; backup?: null; handOverTo: number; more?: null }|{ question?: "more"; hold?: null; hash?: null; list?: null; describe?: null; report?: null; backup?: null; handOverTo?: null; more: boolean })
            );
        }

        interface IHashQuestion extends skep.v1.HashQuestion.$Properties {
        }

        class HashQuestion {

            constructor(properties?: skep.v1.HashQuestion.$Properties);

            $unknowns?: Uint8Array[];

            index: number;

            fresh: boolean;

            static encode(message: skep.v1.HashQuestion.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.HashQuestion & skep.v1.HashQuestion.$Shape;
        }

        namespace HashQuestion {

            interface $Properties {

                index?: (number|null);

                fresh?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.HashQuestion.$Properties;
        }

        interface IStateKeys extends skep.v1.StateKeys.$Properties {
        }

        class StateKeys {

            constructor(properties?: skep.v1.StateKeys.$Properties);

            $unknowns?: Uint8Array[];

            keys: string[];

            static encode(message: skep.v1.StateKeys.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StateKeys & skep.v1.StateKeys.$Shape;
        }

        namespace StateKeys {

            interface $Properties {

                keys?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StateKeys.$Properties;
        }

        interface IStateAnswer extends skep.v1.StateAnswer.$Properties {
        }

        class StateAnswer {

            constructor(properties?: skep.v1.StateAnswer.$Properties);

            $unknowns?: Uint8Array[];

            index: number;

            level: number;

            version: string;

            digests: skep.v1.StateDigest.$Properties[];

            objects: skep.v1.ObjectFacts.$Properties[];

            backup: Uint8Array;

            more: boolean;

            static encode(message: skep.v1.StateAnswer.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StateAnswer & skep.v1.StateAnswer.$Shape;
        }

        namespace StateAnswer {

            interface $Properties {

                index?: (number|null);

                level?: (number|null);

                version?: (string|null);

                digests?: (skep.v1.StateDigest.$Properties[]|null);

                objects?: (skep.v1.ObjectFacts.$Properties[]|null);

                backup?: (Uint8Array|null);

                more?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StateAnswer.$Properties;
        }

        interface IStateDigest extends skep.v1.StateDigest.$Properties {
        }

        class StateDigest {

            constructor(properties?: skep.v1.StateDigest.$Properties);

            $unknowns?: Uint8Array[];

            key: string;

            hash: string;

            static encode(message: skep.v1.StateDigest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StateDigest & skep.v1.StateDigest.$Shape;
        }

        namespace StateDigest {

            interface $Properties {

                key?: (string|null);

                hash?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StateDigest.$Properties;
        }

        interface IObjectFacts extends skep.v1.ObjectFacts.$Properties {
        }

        class ObjectFacts {

            constructor(properties?: skep.v1.ObjectFacts.$Properties);

            $unknowns?: Uint8Array[];

            key: string;

            name: string;

            versionIndex: number;

            fields: skep.v1.StateDigest.$Properties[];

            static encode(message: skep.v1.ObjectFacts.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ObjectFacts & skep.v1.ObjectFacts.$Shape;
        }

        namespace ObjectFacts {

            interface $Properties {

                key?: (string|null);

                name?: (string|null);

                versionIndex?: (number|null);

                fields?: (skep.v1.StateDigest.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ObjectFacts.$Properties;
        }

        interface IStateReport extends skep.v1.StateReport.$Properties {
        }

        class StateReport {

            constructor(properties?: skep.v1.StateReport.$Properties);

            $unknowns?: Uint8Array[];

            index: number;

            compared: string[];

            skipped: skep.v1.SkippedManager.$Properties[];

            differenceCount: number;

            differences: skep.v1.StateDifference.$Properties[];

            static encode(message: skep.v1.StateReport.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StateReport & skep.v1.StateReport.$Shape;
        }

        namespace StateReport {

            interface $Properties {

                index?: (number|null);

                compared?: (string[]|null);

                skipped?: (skep.v1.SkippedManager.$Properties[]|null);

                differenceCount?: (number|null);

                differences?: (skep.v1.StateDifference.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StateReport.$Properties;
        }

        interface ISkippedManager extends skep.v1.SkippedManager.$Properties {
        }

        class SkippedManager {

            constructor(properties?: skep.v1.SkippedManager.$Properties);

            $unknowns?: Uint8Array[];

            nodeId: string;

            reason: string;

            static encode(message: skep.v1.SkippedManager.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.SkippedManager & skep.v1.SkippedManager.$Shape;
        }

        namespace SkippedManager {

            interface $Properties {

                nodeId?: (string|null);

                reason?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.SkippedManager.$Properties;
        }

        interface IStateDifference extends skep.v1.StateDifference.$Properties {
        }

        class StateDifference {

            constructor(properties?: skep.v1.StateDifference.$Properties);

            $unknowns?: Uint8Array[];

            kind: string;

            id: string;

            name: string;

            fields: string[];

            variants: skep.v1.ObjectVariant.$Properties[];

            static encode(message: skep.v1.StateDifference.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StateDifference & skep.v1.StateDifference.$Shape;
        }

        namespace StateDifference {

            interface $Properties {

                kind?: (string|null);

                id?: (string|null);

                name?: (string|null);

                fields?: (string[]|null);

                variants?: (skep.v1.ObjectVariant.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StateDifference.$Properties;
        }

        interface IObjectVariant extends skep.v1.ObjectVariant.$Properties {
        }

        class ObjectVariant {

            constructor(properties?: skep.v1.ObjectVariant.$Properties);

            $unknowns?: Uint8Array[];

            nodeIds: string[];

            missing: boolean;

            versionIndex: number;

            lacks: string[];

            static encode(message: skep.v1.ObjectVariant.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ObjectVariant & skep.v1.ObjectVariant.$Shape;
        }

        namespace ObjectVariant {

            interface $Properties {

                nodeIds?: (string[]|null);

                missing?: (boolean|null);

                versionIndex?: (number|null);

                lacks?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ObjectVariant.$Properties;
        }

        interface IRepairRequest extends skep.v1.RepairRequest.$Properties {
        }

        class RepairRequest {

            constructor(properties?: skep.v1.RepairRequest.$Properties);

            $unknowns?: Uint8Array[];

            dryRun: boolean;

            backedUp: string[];

            static encode(message: skep.v1.RepairRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RepairRequest & skep.v1.RepairRequest.$Shape;
        }

        namespace RepairRequest {

            interface $Properties {

                dryRun?: (boolean|null);

                backedUp?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RepairRequest.$Properties;
        }

        interface IRepairResponse extends skep.v1.RepairResponse.$Properties {
        }

        class RepairResponse {

            constructor(properties?: skep.v1.RepairResponse.$Properties);

            $unknowns?: Uint8Array[];

            repaired: number;

            report?: (skep.v1.StateReport.$Properties|null);

            static encode(message: skep.v1.RepairResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RepairResponse & skep.v1.RepairResponse.$Shape;
        }

        namespace RepairResponse {

            interface $Properties {

                repaired?: (number|null);

                report?: (skep.v1.StateReport.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RepairResponse.$Properties;
        }

        interface ICreateRequest extends skep.v1.CreateRequest.$Properties {
        }

        class CreateRequest {

            constructor(properties?: skep.v1.CreateRequest.$Properties);

            $unknowns?: Uint8Array[];

            kind: string;

            specJson: Uint8Array;

            registryAuth: Uint8Array;

            client: string;

            caller: string;

            guard: string;

            accept: string;

            takesRefusal: boolean;

            static encode(message: skep.v1.CreateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.CreateRequest & skep.v1.CreateRequest.$Shape;
        }

        namespace CreateRequest {

            interface $Properties {

                kind?: (string|null);

                specJson?: (Uint8Array|null);

                registryAuth?: (Uint8Array|null);

                client?: (string|null);

                caller?: (string|null);

                guard?: (string|null);

                accept?: (string|null);

                takesRefusal?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.CreateRequest.$Properties;
        }

        interface ICreateResponse extends skep.v1.CreateResponse.$Properties {
        }

        class CreateResponse {

            constructor(properties?: skep.v1.CreateResponse.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            warnings: string[];

            refusalJson: Uint8Array;

            static encode(message: skep.v1.CreateResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.CreateResponse & skep.v1.CreateResponse.$Shape;
        }

        namespace CreateResponse {

            interface $Properties {

                id?: (string|null);

                warnings?: (string[]|null);

                refusalJson?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.CreateResponse.$Properties;
        }

        interface IUpdateRequest extends skep.v1.UpdateRequest.$Properties {
        }

        class UpdateRequest {

            constructor(properties?: skep.v1.UpdateRequest.$Properties);

            $unknowns?: Uint8Array[];

            kind: string;

            id: string;

            versionIndex: number;

            specJson: Uint8Array;

            registryAuth: Uint8Array;

            registryAuthFrom: string;

            rollback: string;

            rotateWorkerToken: boolean;

            rotateManagerToken: boolean;

            rotateManagerUnlockKey: boolean;

            replaceData: boolean;

            client: string;

            caller: string;

            guard: string;

            accept: string;

            takesRefusal: boolean;

            static encode(message: skep.v1.UpdateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.UpdateRequest & skep.v1.UpdateRequest.$Shape;
        }

        namespace UpdateRequest {

            interface $Properties {

                kind?: (string|null);

                id?: (string|null);

                versionIndex?: (number|null);

                specJson?: (Uint8Array|null);

                registryAuth?: (Uint8Array|null);

                registryAuthFrom?: (string|null);

                rollback?: (string|null);

                rotateWorkerToken?: (boolean|null);

                rotateManagerToken?: (boolean|null);

                rotateManagerUnlockKey?: (boolean|null);

                replaceData?: (boolean|null);

                client?: (string|null);

                caller?: (string|null);

                guard?: (string|null);

                accept?: (string|null);

                takesRefusal?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.UpdateRequest.$Properties;
        }

        interface IUpdateResponse extends skep.v1.UpdateResponse.$Properties {
        }

        class UpdateResponse {

            constructor(properties?: skep.v1.UpdateResponse.$Properties);

            $unknowns?: Uint8Array[];

            warnings: string[];

            refusalJson: Uint8Array;

            static encode(message: skep.v1.UpdateResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.UpdateResponse & skep.v1.UpdateResponse.$Shape;
        }

        namespace UpdateResponse {

            interface $Properties {

                warnings?: (string[]|null);

                refusalJson?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.UpdateResponse.$Properties;
        }

        interface IRemoveRequest extends skep.v1.RemoveRequest.$Properties {
        }

        class RemoveRequest {

            constructor(properties?: skep.v1.RemoveRequest.$Properties);

            $unknowns?: Uint8Array[];

            kind: string;

            id: string;

            force: boolean;

            client: string;

            caller: string;

            guard: string;

            accept: string;

            static encode(message: skep.v1.RemoveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RemoveRequest & skep.v1.RemoveRequest.$Shape;
        }

        namespace RemoveRequest {

            interface $Properties {

                kind?: (string|null);

                id?: (string|null);

                force?: (boolean|null);

                client?: (string|null);

                caller?: (string|null);

                guard?: (string|null);

                accept?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RemoveRequest.$Properties;
        }

        interface IRemoveResponse extends skep.v1.RemoveResponse.$Properties {
        }

        class RemoveResponse {

            constructor(properties?: skep.v1.RemoveResponse.$Properties);

            $unknowns?: Uint8Array[];

            static encode(message: skep.v1.RemoveResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RemoveResponse & skep.v1.RemoveResponse.$Shape;
        }

        namespace RemoveResponse {

            interface $Properties {

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RemoveResponse.$Properties;
        }

        interface IUsageQuery extends skep.v1.UsageQuery.$Properties {
        }

        class UsageQuery {

            constructor(properties?: skep.v1.UsageQuery.$Properties);

            $unknowns?: Uint8Array[];

            sinceMs: number;

            untilMs: number;

            taskIds: string[];

            static encode(message: skep.v1.UsageQuery.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.UsageQuery & skep.v1.UsageQuery.$Shape;
        }

        namespace UsageQuery {

            interface $Properties {

                sinceMs?: (number|null);

                untilMs?: (number|null);

                taskIds?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.UsageQuery.$Properties;
        }

        interface ILiveUsageQuery extends skep.v1.LiveUsageQuery.$Properties {
        }

        class LiveUsageQuery {

            constructor(properties?: skep.v1.LiveUsageQuery.$Properties);

            $unknowns?: Uint8Array[];

            serviceId: string;

            fromMs: number;

            toMs: number;

            points: number;

            static encode(message: skep.v1.LiveUsageQuery.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.LiveUsageQuery & skep.v1.LiveUsageQuery.$Shape;
        }

        namespace LiveUsageQuery {

            interface $Properties {

                serviceId?: (string|null);

                fromMs?: (number|null);

                toMs?: (number|null);

                points?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.LiveUsageQuery.$Properties;
        }

        interface IUsageAnswer extends skep.v1.UsageAnswer.$Properties {
        }

        class UsageAnswer {

            constructor(properties?: skep.v1.UsageAnswer.$Properties);

            $unknowns?: Uint8Array[];

            json: Uint8Array;

            static encode(message: skep.v1.UsageAnswer.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.UsageAnswer & skep.v1.UsageAnswer.$Shape;
        }

        namespace UsageAnswer {

            interface $Properties {

                json?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.UsageAnswer.$Properties;
        }

        interface ILeaveRequest extends skep.v1.LeaveRequest.$Properties {
        }

        class LeaveRequest {

            constructor(properties?: skep.v1.LeaveRequest.$Properties);

            $unknowns?: Uint8Array[];

            nodeId: string;

            static encode(message: skep.v1.LeaveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.LeaveRequest & skep.v1.LeaveRequest.$Shape;
        }

        namespace LeaveRequest {

            interface $Properties {

                nodeId?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.LeaveRequest.$Properties;
        }

        interface ILeaveResponse extends skep.v1.LeaveResponse.$Properties {
        }

        class LeaveResponse {

            constructor(properties?: skep.v1.LeaveResponse.$Properties);

            $unknowns?: Uint8Array[];

            static encode(message: skep.v1.LeaveResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.LeaveResponse & skep.v1.LeaveResponse.$Shape;
        }

        namespace LeaveResponse {

            interface $Properties {

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.LeaveResponse.$Properties;
        }

        interface IReachTaskRequest extends skep.v1.ReachTaskRequest.$Properties {
        }

        class ReachTaskRequest {

            constructor(properties?: skep.v1.ReachTaskRequest.$Properties);

            $unknowns?: Uint8Array[];

            streamId: string;

            taskId: string;

            nodeId: string;

            static encode(message: skep.v1.ReachTaskRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ReachTaskRequest & skep.v1.ReachTaskRequest.$Shape;
        }

        namespace ReachTaskRequest {

            interface $Properties {

                streamId?: (string|null);

                taskId?: (string|null);

                nodeId?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ReachTaskRequest.$Properties;
        }

        interface IReachTaskResponse extends skep.v1.ReachTaskResponse.$Properties {
        }

        class ReachTaskResponse {

            constructor(properties?: skep.v1.ReachTaskResponse.$Properties);

            $unknowns?: Uint8Array[];

            static encode(message: skep.v1.ReachTaskResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ReachTaskResponse & skep.v1.ReachTaskResponse.$Shape;
        }

        namespace ReachTaskResponse {

            interface $Properties {

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ReachTaskResponse.$Properties;
        }

        interface IServiceActionRequest extends skep.v1.ServiceActionRequest.$Properties {
        }

        class ServiceActionRequest {

            constructor(properties?: skep.v1.ServiceActionRequest.$Properties);

            $unknowns?: Uint8Array[];

            serviceId: string;

            action: string;

            argumentsJson: Uint8Array;

            client: string;

            caller: string;

            guard: string;

            accept: string;

            takesRefusal: boolean;

            static encode(message: skep.v1.ServiceActionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ServiceActionRequest & skep.v1.ServiceActionRequest.$Shape;
        }

        namespace ServiceActionRequest {

            interface $Properties {

                serviceId?: (string|null);

                action?: (string|null);

                argumentsJson?: (Uint8Array|null);

                client?: (string|null);

                caller?: (string|null);

                guard?: (string|null);

                accept?: (string|null);

                takesRefusal?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ServiceActionRequest.$Properties;
        }

        interface IServiceActionResponse extends skep.v1.ServiceActionResponse.$Properties {
        }

        class ServiceActionResponse {

            constructor(properties?: skep.v1.ServiceActionResponse.$Properties);

            $unknowns?: Uint8Array[];

            warnings: string[];

            refusalJson: Uint8Array;

            static encode(message: skep.v1.ServiceActionResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ServiceActionResponse & skep.v1.ServiceActionResponse.$Shape;
        }

        namespace ServiceActionResponse {

            interface $Properties {

                warnings?: (string[]|null);

                refusalJson?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ServiceActionResponse.$Properties;
        }

        interface IClusterActionRequest extends skep.v1.ClusterActionRequest.$Properties {
        }

        class ClusterActionRequest {

            constructor(properties?: skep.v1.ClusterActionRequest.$Properties);

            $unknowns?: Uint8Array[];

            action: string;

            argumentsJson: Uint8Array;

            subject: string;

            client: string;

            caller: string;

            guard: string;

            accept: string;

            takesRefusal: boolean;

            static encode(message: skep.v1.ClusterActionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ClusterActionRequest & skep.v1.ClusterActionRequest.$Shape;
        }

        namespace ClusterActionRequest {

            interface $Properties {

                action?: (string|null);

                argumentsJson?: (Uint8Array|null);

                subject?: (string|null);

                client?: (string|null);

                caller?: (string|null);

                guard?: (string|null);

                accept?: (string|null);

                takesRefusal?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ClusterActionRequest.$Properties;
        }

        interface IClusterActionResponse extends skep.v1.ClusterActionResponse.$Properties {
        }

        class ClusterActionResponse {

            constructor(properties?: skep.v1.ClusterActionResponse.$Properties);

            $unknowns?: Uint8Array[];

            warnings: string[];

            answerJson: Uint8Array;

            refusalJson: Uint8Array;

            static encode(message: skep.v1.ClusterActionResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ClusterActionResponse & skep.v1.ClusterActionResponse.$Shape;
        }

        namespace ClusterActionResponse {

            interface $Properties {

                warnings?: (string[]|null);

                answerJson?: (Uint8Array|null);

                refusalJson?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ClusterActionResponse.$Properties;
        }

        interface IManagerMemory extends skep.v1.ManagerMemory.$Properties {
        }

        class ManagerMemory {

            constructor(properties?: skep.v1.ManagerMemory.$Properties);

            $unknowns?: Uint8Array[];

            heapBytes: number;

            totalBytes: number;

            static encode(message: skep.v1.ManagerMemory.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ManagerMemory & skep.v1.ManagerMemory.$Shape;
        }

        namespace ManagerMemory {

            interface $Properties {

                heapBytes?: (number|null);

                totalBytes?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ManagerMemory.$Properties;
        }

        interface IAgentMessage extends skep.v1.AgentMessage.$Properties {
        }

        class AgentMessage {

            constructor(properties?: skep.v1.AgentMessage.$Properties);

            $unknowns?: Uint8Array[];

            hello?: (skep.v1.AgentHello.$Properties|null);

            heartbeat?: (skep.v1.Heartbeat.$Properties|null);

            statuses?: (skep.v1.TaskStatusBatch.$Properties|null);

            usage?: (skep.v1.UsageBatch.$Properties|null);

            description?: (skep.v1.NodeDescription.$Properties|null);

            health?: (skep.v1.HealthBatch.$Properties|null);

            assignmentsAck?: (skep.v1.AssignmentsAck.$Properties|null);

            networkAck?: (skep.v1.NetworkAck.$Properties|null);

            stopping?: (skep.v1.Stopping.$Properties|null);

            reports?: (skep.v1.TopicChanges.$Properties|null);

            message?: ("hello"|"heartbeat"|"statuses"|"usage"|"description"|"health"|"assignmentsAck"|"networkAck"|"stopping"|"reports");

            static encode(message: skep.v1.AgentMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AgentMessage & skep.v1.AgentMessage.$Shape;
        }

        namespace AgentMessage {

            interface $Properties {

                hello?: (skep.v1.AgentHello.$Properties|null);

                heartbeat?: (skep.v1.Heartbeat.$Properties|null);

                statuses?: (skep.v1.TaskStatusBatch.$Properties|null);

                usage?: (skep.v1.UsageBatch.$Properties|null);

                description?: (skep.v1.NodeDescription.$Properties|null);

                health?: (skep.v1.HealthBatch.$Properties|null);

                assignmentsAck?: (skep.v1.AssignmentsAck.$Properties|null);

                networkAck?: (skep.v1.NetworkAck.$Properties|null);

                stopping?: (skep.v1.Stopping.$Properties|null);

                reports?: (skep.v1.TopicChanges.$Properties|null);

                message?: ("hello"|"heartbeat"|"statuses"|"usage"|"description"|"health"|"assignmentsAck"|"networkAck"|"stopping"|"reports");

                $unknowns?: Uint8Array[];
            }

            type $Shape = {
              hello?: skep.v1.AgentHello.$Shape|null;
              heartbeat?: skep.v1.Heartbeat.$Shape|null;
              statuses?: skep.v1.TaskStatusBatch.$Shape|null;
              usage?: skep.v1.UsageBatch.$Shape|null;
              description?: skep.v1.NodeDescription.$Shape|null;
              health?: skep.v1.HealthBatch.$Shape|null;
              assignmentsAck?: skep.v1.AssignmentsAck.$Shape|null;
              networkAck?: skep.v1.NetworkAck.$Shape|null;
              stopping?: skep.v1.Stopping.$Shape|null;
              reports?: skep.v1.TopicChanges.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ message?: undefined; hello?: null; heartbeat?: null; statuses?: null; usage?: null; description?: null; health?: null; assignmentsAck?: null; networkAck?: null; stopping?: null; reports?: null }|{ message?: "hello"; hello: skep.v1.AgentHello.$Shape; heartbeat?: null; statuses?: null; usage?: null; description?: null; health?: null; assignmentsAck?: null; networkAck?: null; stopping?: null; reports?: null }|{ message?: "heartbeat"; hello?: null; heartbeat: skep.v1.Heartbeat.$Shape; statuses?: null; usage?: null; description?: null; health?: null; assignmentsAck?: null; networkAck?: null; stopping?: null; reports?: null }|{ message?: "statuses"; hello?: null; heartbeat?: null; statuses: skep.v1.TaskStatusBatch.$Shape; usage?: null; description?: null; health?: null; assignmentsAck?: null; networkAck?: null; stopping?: null; reports?: null }|{ message?: "usage"; hello?: null; heartbeat?: null; statuses?: null; usage: skep.v1.UsageBatch.$Shape; description?: null; health?: null; assignmentsAck?: null; networkAck?: null; stopping?: null; reports?: null }|{ message?: "description"; hello?: null; heartbeat?: null; statuses?: null; usage?: null; description: skep.v1.NodeDescription.$Shape; health?: null; assignmentsAck?: null; networkAck?: null; stopping?: null; reports?: null }|{ message?: "health"; hello?: null; heartbeat?: null; statuses?: null; usage?: null; description?: null; health: skep.v1.HealthBatch.$Shape; assignmentsAck?: null; networkAck?: null; stopping?: null; reports?: null }|{ message?: "assignmentsAck"; hello?: null; heartbeat?: null; statuses?: null; usage?: null; description?: null; health?: null; assignmentsAck: skep.v1.AssignmentsAck.$Shape; networkAck?: null; stopping?: null; reports?: null }|{ message?: "networkAck"; hello?: null; heartbeat?: null; statuses?: null; usage?: null; description?: null; health?: null; assignmentsAck?: null; networkAck: skep.v1.NetworkAck.$Shape; stopping?: null; reports?: null }|{ message?: "stopping"; hello?: null; heartbeat?: null; statuses?: null; usage?: null; description?: null; health?: null; assignmentsAck?: null; networkAck?: null; stopping: skep.v1.Stopping.$Shape; reports?: null }|{ message?: "reports"; hello?: null; heartbeat?: null; statuses?: null; usage?: null; description?: null; health?: null; assignmentsAck?: null; networkAck?: null; stopping?: null; reports: skep.v1.TopicChanges.$Shape })
            );
        }

        interface IAgentHello extends skep.v1.AgentHello.$Properties {
        }

        class AgentHello {

            constructor(properties?: skep.v1.AgentHello.$Properties);

            $unknowns?: Uint8Array[];

            protocolVersion: number;

            skepVersion: string;

            description?: (skep.v1.NodeDescription.$Properties|null);

            previousSession: string;

            advertiseAddr: string;

            metricsAddr: string;

            addressGone: boolean;

            static encode(message: skep.v1.AgentHello.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AgentHello & skep.v1.AgentHello.$Shape;
        }

        namespace AgentHello {

            interface $Properties {

                protocolVersion?: (number|null);

                skepVersion?: (string|null);

                description?: (skep.v1.NodeDescription.$Properties|null);

                previousSession?: (string|null);

                advertiseAddr?: (string|null);

                metricsAddr?: (string|null);

                addressGone?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AgentHello.$Properties;
        }

        interface IHeartbeat extends skep.v1.Heartbeat.$Properties {
        }

        class Heartbeat {

            constructor(properties?: skep.v1.Heartbeat.$Properties);

            $unknowns?: Uint8Array[];

            seq: number;

            loopLagMs: number;

            static encode(message: skep.v1.Heartbeat.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Heartbeat & skep.v1.Heartbeat.$Shape;
        }

        namespace Heartbeat {

            interface $Properties {

                seq?: (number|null);

                loopLagMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Heartbeat.$Properties;
        }

        interface IStopping extends skep.v1.Stopping.$Properties {
        }

        class Stopping {

            constructor(properties?: skep.v1.Stopping.$Properties);

            $unknowns?: Uint8Array[];

            tasksRunOn: boolean;

            static encode(message: skep.v1.Stopping.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Stopping & skep.v1.Stopping.$Shape;
        }

        namespace Stopping {

            interface $Properties {

                tasksRunOn?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Stopping.$Properties;
        }

        interface ITaskStatusUpdate extends skep.v1.TaskStatusUpdate.$Properties {
        }

        class TaskStatusUpdate {

            constructor(properties?: skep.v1.TaskStatusUpdate.$Properties);

            $unknowns?: Uint8Array[];

            taskId: string;

            status?: (skep.v1.TaskStatus.$Properties|null);

            skipped: skep.v1.StateTime.$Properties[];

            writtenVolumes: { [k: string]: string };

            static encode(message: skep.v1.TaskStatusUpdate.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TaskStatusUpdate & skep.v1.TaskStatusUpdate.$Shape;
        }

        namespace TaskStatusUpdate {

            interface $Properties {

                taskId?: (string|null);

                status?: (skep.v1.TaskStatus.$Properties|null);

                skipped?: (skep.v1.StateTime.$Properties[]|null);

                writtenVolumes?: ({ [k: string]: string }|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TaskStatusUpdate.$Properties;
        }

        interface IStateTime extends skep.v1.StateTime.$Properties {
        }

        class StateTime {

            constructor(properties?: skep.v1.StateTime.$Properties);

            $unknowns?: Uint8Array[];

            state: number;

            timestampMs: number;

            static encode(message: skep.v1.StateTime.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.StateTime & skep.v1.StateTime.$Shape;
        }

        namespace StateTime {

            interface $Properties {

                state?: (number|null);

                timestampMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.StateTime.$Properties;
        }

        interface ITaskStatusBatch extends skep.v1.TaskStatusBatch.$Properties {
        }

        class TaskStatusBatch {

            constructor(properties?: skep.v1.TaskStatusBatch.$Properties);

            $unknowns?: Uint8Array[];

            seq: number;

            updates: skep.v1.TaskStatusUpdate.$Properties[];

            static encode(message: skep.v1.TaskStatusBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TaskStatusBatch & skep.v1.TaskStatusBatch.$Shape;
        }

        namespace TaskStatusBatch {

            interface $Properties {

                seq?: (number|null);

                updates?: (skep.v1.TaskStatusUpdate.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TaskStatusBatch.$Properties;
        }

        interface ITaskUsage extends skep.v1.TaskUsage.$Properties {
        }

        class TaskUsage {

            constructor(properties?: skep.v1.TaskUsage.$Properties);

            $unknowns?: Uint8Array[];

            taskId: string;

            cpuSeconds: number;

            cpuRatio: number;

            memoryBytes: number;

            memoryLimitBytes: number;

            networkRxBytes: number;

            networkTxBytes: number;

            ioReadBytes: number;

            ioWriteBytes: number;

            pids: number;

            static encode(message: skep.v1.TaskUsage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TaskUsage & skep.v1.TaskUsage.$Shape;
        }

        namespace TaskUsage {

            interface $Properties {

                taskId?: (string|null);

                cpuSeconds?: (number|null);

                cpuRatio?: (number|null);

                memoryBytes?: (number|null);

                memoryLimitBytes?: (number|null);

                networkRxBytes?: (number|null);

                networkTxBytes?: (number|null);

                ioReadBytes?: (number|null);

                ioWriteBytes?: (number|null);

                pids?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TaskUsage.$Properties;
        }

        interface IUsageBatch extends skep.v1.UsageBatch.$Properties {
        }

        class UsageBatch {

            constructor(properties?: skep.v1.UsageBatch.$Properties);

            $unknowns?: Uint8Array[];

            timestampMs: number;

            tasks: skep.v1.TaskUsage.$Properties[];

            nodeCpuRatio: number;

            nodeMemoryBytes: number;

            nodeMemoryTotalBytes: number;

            static encode(message: skep.v1.UsageBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.UsageBatch & skep.v1.UsageBatch.$Shape;
        }

        namespace UsageBatch {

            interface $Properties {

                timestampMs?: (number|null);

                tasks?: (skep.v1.TaskUsage.$Properties[]|null);

                nodeCpuRatio?: (number|null);

                nodeMemoryBytes?: (number|null);

                nodeMemoryTotalBytes?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.UsageBatch.$Properties;
        }

        interface IHealthEvent extends skep.v1.HealthEvent.$Properties {
        }

        class HealthEvent {

            constructor(properties?: skep.v1.HealthEvent.$Properties);

            $unknowns?: Uint8Array[];

            taskId: string;

            timestampMs: number;

            status: string;

            output: string;

            exitCode: number;

            static encode(message: skep.v1.HealthEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.HealthEvent & skep.v1.HealthEvent.$Shape;
        }

        namespace HealthEvent {

            interface $Properties {

                taskId?: (string|null);

                timestampMs?: (number|null);

                status?: (string|null);

                output?: (string|null);

                exitCode?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.HealthEvent.$Properties;
        }

        interface IHealthBatch extends skep.v1.HealthBatch.$Properties {
        }

        class HealthBatch {

            constructor(properties?: skep.v1.HealthBatch.$Properties);

            $unknowns?: Uint8Array[];

            events: skep.v1.HealthEvent.$Properties[];

            static encode(message: skep.v1.HealthBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.HealthBatch & skep.v1.HealthBatch.$Shape;
        }

        namespace HealthBatch {

            interface $Properties {

                events?: (skep.v1.HealthEvent.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.HealthBatch.$Properties;
        }

        interface IAssignmentsAck extends skep.v1.AssignmentsAck.$Properties {
        }

        class AssignmentsAck {

            constructor(properties?: skep.v1.AssignmentsAck.$Properties);

            $unknowns?: Uint8Array[];

            resultsIn: string;

            static encode(message: skep.v1.AssignmentsAck.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AssignmentsAck & skep.v1.AssignmentsAck.$Shape;
        }

        namespace AssignmentsAck {

            interface $Properties {

                resultsIn?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AssignmentsAck.$Properties;
        }

        interface IManagerMessage extends skep.v1.ManagerMessage.$Properties {
        }

        class ManagerMessage {

            constructor(properties?: skep.v1.ManagerMessage.$Properties);

            $unknowns?: Uint8Array[];

            welcome?: (skep.v1.Welcome.$Properties|null);

            heartbeatAck?: (skep.v1.HeartbeatAck.$Properties|null);

            assignments?: (skep.v1.Assignments.$Properties|null);

            statusAck?: (skep.v1.TaskStatusAck.$Properties|null);

            cluster?: (skep.v1.ClusterView.$Properties|null);

            redirect?: (skep.v1.Redirect.$Properties|null);

            logSubscription?: (skep.v1.LogSubscription.$Properties|null);

            networkState?: (skep.v1.NetworkState.$Properties|null);

            taskStream?: (skep.v1.TaskStreamRequest.$Properties|null);

            orders?: (skep.v1.TopicChanges.$Properties|null);

            message?: ("welcome"|"heartbeatAck"|"assignments"|"statusAck"|"cluster"|"redirect"|"logSubscription"|"networkState"|"taskStream"|"orders");

            static encode(message: skep.v1.ManagerMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ManagerMessage & skep.v1.ManagerMessage.$Shape;
        }

        namespace ManagerMessage {

            interface $Properties {

                welcome?: (skep.v1.Welcome.$Properties|null);

                heartbeatAck?: (skep.v1.HeartbeatAck.$Properties|null);

                assignments?: (skep.v1.Assignments.$Properties|null);

                statusAck?: (skep.v1.TaskStatusAck.$Properties|null);

                cluster?: (skep.v1.ClusterView.$Properties|null);

                redirect?: (skep.v1.Redirect.$Properties|null);

                logSubscription?: (skep.v1.LogSubscription.$Properties|null);

                networkState?: (skep.v1.NetworkState.$Properties|null);

                taskStream?: (skep.v1.TaskStreamRequest.$Properties|null);

                orders?: (skep.v1.TopicChanges.$Properties|null);

                message?: ("welcome"|"heartbeatAck"|"assignments"|"statusAck"|"cluster"|"redirect"|"logSubscription"|"networkState"|"taskStream"|"orders");

                $unknowns?: Uint8Array[];
            }

            type $Shape = {
              welcome?: skep.v1.Welcome.$Shape|null;
              heartbeatAck?: skep.v1.HeartbeatAck.$Shape|null;
              assignments?: skep.v1.Assignments.$Shape|null;
              statusAck?: skep.v1.TaskStatusAck.$Shape|null;
              cluster?: skep.v1.ClusterView.$Shape|null;
              redirect?: skep.v1.Redirect.$Shape|null;
              logSubscription?: skep.v1.LogSubscription.$Shape|null;
              networkState?: skep.v1.NetworkState.$Shape|null;
              taskStream?: skep.v1.TaskStreamRequest.$Shape|null;
              orders?: skep.v1.TopicChanges.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ message?: undefined; welcome?: null; heartbeatAck?: null; assignments?: null; statusAck?: null; cluster?: null; redirect?: null; logSubscription?: null; networkState?: null; taskStream?: null; orders?: null }|{ message?: "welcome"; welcome: skep.v1.Welcome.$Shape; heartbeatAck?: null; assignments?: null; statusAck?: null; cluster?: null; redirect?: null; logSubscription?: null; networkState?: null; taskStream?: null; orders?: null }|{ message?: "heartbeatAck"; welcome?: null; heartbeatAck: skep.v1.HeartbeatAck.$Shape; assignments?: null; statusAck?: null; cluster?: null; redirect?: null; logSubscription?: null; networkState?: null; taskStream?: null; orders?: null }|{ message?: "assignments"; welcome?: null; heartbeatAck?: null; assignments: skep.v1.Assignments.$Shape; statusAck?: null; cluster?: null; redirect?: null; logSubscription?: null; networkState?: null; taskStream?: null; orders?: null }|{ message?: "statusAck"; welcome?: null; heartbeatAck?: null; assignments?: null; statusAck: skep.v1.TaskStatusAck.$Shape; cluster?: null; redirect?: null; logSubscription?: null; networkState?: null; taskStream?: null; orders?: null }|{ message?: "cluster"; welcome?: null; heartbeatAck?: null; assignments?: null; statusAck?: null; cluster: skep.v1.ClusterView.$Shape; redirect?: null; logSubscription?: null; networkState?: null; taskStream?: null; orders?: null }|{ message?: "redirect"; welcome?: null; heartbeatAck?: null; assignments?: null; statusAck?: null; cluster?: null; redirect: skep.v1.Redirect.$Shape; logSubscription?: null; networkState?: null; taskStream?: null; orders?: null }|{ message?: "logSubscription"; welcome?: null; heartbeatAck?: null; assignments?: null; statusAck?: null; cluster?: null; redirect?: null; logSubscription: skep.v1.LogSubscription.$Shape; networkState?: null; taskStream?: null; orders?: null }|{ message?: "networkState"; welcome?: null; heartbeatAck?: null; assignments?: null; statusAck?: null; cluster?: null; redirect?: null; logSubscription?: null; networkState: skep.v1.NetworkState.$Shape; taskStream?: null; orders?: null }|{ message?: "taskStream"; welcome?: null; heartbeatAck?: null; assignments?: null; statusAck?: null; cluster?: null; redirect?: null; logSubscription?: null; networkState?: null; taskStream: skep.v1.TaskStreamRequest.$Shape; orders?: null }|{ message?: "orders"; welcome?: null; heartbeatAck?: null; assignments?: null; statusAck?: null; cluster?: null; redirect?: null; logSubscription?: null; networkState?: null; taskStream?: null; orders: skep.v1.TopicChanges.$Shape })
            );
        }

        interface ITopicChanges extends skep.v1.TopicChanges.$Properties {
        }

        class TopicChanges {

            constructor(properties?: skep.v1.TopicChanges.$Properties);

            $unknowns?: Uint8Array[];

            replaced: string[];

            rows: skep.v1.TopicRow.$Properties[];

            more: boolean;

            static encode(message: skep.v1.TopicChanges.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TopicChanges & skep.v1.TopicChanges.$Shape;
        }

        namespace TopicChanges {

            interface $Properties {

                replaced?: (string[]|null);

                rows?: (skep.v1.TopicRow.$Properties[]|null);

                more?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TopicChanges.$Properties;
        }

        interface ITopicRow extends skep.v1.TopicRow.$Properties {
        }

        class TopicRow {

            constructor(properties?: skep.v1.TopicRow.$Properties);

            $unknowns?: Uint8Array[];

            topic: string;

            key: string;

            json: Uint8Array;

            static encode(message: skep.v1.TopicRow.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TopicRow & skep.v1.TopicRow.$Shape;
        }

        namespace TopicRow {

            interface $Properties {

                topic?: (string|null);

                key?: (string|null);

                json?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TopicRow.$Properties;
        }

        interface ITaskStreamRequest extends skep.v1.TaskStreamRequest.$Properties {
        }

        class TaskStreamRequest {

            constructor(properties?: skep.v1.TaskStreamRequest.$Properties);

            $unknowns?: Uint8Array[];

            streamId: string;

            taskId: string;

            manager?: (skep.v1.ManagerPeer.$Properties|null);

            taskName: string;

            static encode(message: skep.v1.TaskStreamRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TaskStreamRequest & skep.v1.TaskStreamRequest.$Shape;
        }

        namespace TaskStreamRequest {

            interface $Properties {

                streamId?: (string|null);

                taskId?: (string|null);

                manager?: (skep.v1.ManagerPeer.$Properties|null);

                taskName?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TaskStreamRequest.$Properties;
        }

        interface IWelcome extends skep.v1.Welcome.$Properties {
        }

        class Welcome {

            constructor(properties?: skep.v1.Welcome.$Properties);

            $unknowns?: Uint8Array[];

            protocolVersion: number;

            sessionId: string;

            nodeId: string;

            heartbeatPeriodMs: number;

            heartbeatTimeoutMs: number;

            cluster?: (skep.v1.ClusterView.$Properties|null);

            static encode(message: skep.v1.Welcome.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Welcome & skep.v1.Welcome.$Shape;
        }

        namespace Welcome {

            interface $Properties {

                protocolVersion?: (number|null);

                sessionId?: (string|null);

                nodeId?: (string|null);

                heartbeatPeriodMs?: (number|null);

                heartbeatTimeoutMs?: (number|null);

                cluster?: (skep.v1.ClusterView.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Welcome.$Properties;
        }

        interface IManagerPeer extends skep.v1.ManagerPeer.$Properties {
        }

        class ManagerPeer {

            constructor(properties?: skep.v1.ManagerPeer.$Properties);

            $unknowns?: Uint8Array[];

            nodeId: string;

            addr: string;

            leader: boolean;

            static encode(message: skep.v1.ManagerPeer.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ManagerPeer & skep.v1.ManagerPeer.$Shape;
        }

        namespace ManagerPeer {

            interface $Properties {

                nodeId?: (string|null);

                addr?: (string|null);

                leader?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ManagerPeer.$Properties;
        }

        interface IClusterView extends skep.v1.ClusterView.$Properties {
        }

        class ClusterView {

            constructor(properties?: skep.v1.ClusterView.$Properties);

            $unknowns?: Uint8Array[];

            managers: skep.v1.ManagerPeer.$Properties[];

            rootCaPem: Uint8Array;

            desiredRole: string;

            heartbeatPeriodMs: number;

            nodeSpecJson: Uint8Array;

            clusterId: string;

            renewCertificate: boolean;

            logDriverJson: Uint8Array;

            logLimitJson: Uint8Array;

            discardsAnonymousVolumes: boolean;

            static encode(message: skep.v1.ClusterView.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ClusterView & skep.v1.ClusterView.$Shape;
        }

        namespace ClusterView {

            interface $Properties {

                managers?: (skep.v1.ManagerPeer.$Properties[]|null);

                rootCaPem?: (Uint8Array|null);

                desiredRole?: (string|null);

                heartbeatPeriodMs?: (number|null);

                nodeSpecJson?: (Uint8Array|null);

                clusterId?: (string|null);

                renewCertificate?: (boolean|null);

                logDriverJson?: (Uint8Array|null);

                logLimitJson?: (Uint8Array|null);

                discardsAnonymousVolumes?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ClusterView.$Properties;
        }

        interface IHeartbeatAck extends skep.v1.HeartbeatAck.$Properties {
        }

        class HeartbeatAck {

            constructor(properties?: skep.v1.HeartbeatAck.$Properties);

            $unknowns?: Uint8Array[];

            seq: number;

            static encode(message: skep.v1.HeartbeatAck.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.HeartbeatAck & skep.v1.HeartbeatAck.$Shape;
        }

        namespace HeartbeatAck {

            interface $Properties {

                seq?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.HeartbeatAck.$Properties;
        }

        interface ITaskStatusAck extends skep.v1.TaskStatusAck.$Properties {
        }

        class TaskStatusAck {

            constructor(properties?: skep.v1.TaskStatusAck.$Properties);

            $unknowns?: Uint8Array[];

            seq: number;

            static encode(message: skep.v1.TaskStatusAck.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TaskStatusAck & skep.v1.TaskStatusAck.$Shape;
        }

        namespace TaskStatusAck {

            interface $Properties {

                seq?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TaskStatusAck.$Properties;
        }

        interface IRedirect extends skep.v1.Redirect.$Properties {
        }

        class Redirect {

            constructor(properties?: skep.v1.Redirect.$Properties);

            $unknowns?: Uint8Array[];

            leader?: (skep.v1.ManagerPeer.$Properties|null);

            managers: skep.v1.ManagerPeer.$Properties[];

            reason: string;

            static encode(message: skep.v1.Redirect.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Redirect & skep.v1.Redirect.$Shape;
        }

        namespace Redirect {

            interface $Properties {

                leader?: (skep.v1.ManagerPeer.$Properties|null);

                managers?: (skep.v1.ManagerPeer.$Properties[]|null);

                reason?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Redirect.$Properties;
        }

        interface IAssignedTask extends skep.v1.AssignedTask.$Properties {
        }

        class AssignedTask {

            constructor(properties?: skep.v1.AssignedTask.$Properties);

            $unknowns?: Uint8Array[];

            task?: (skep.v1.Task.$Properties|null);

            specRevision: string;

            volumeOwnersJson: Uint8Array;

            checksEarly: boolean;

            followsOtherNode: boolean;

            isConfined: boolean;

            static encode(message: skep.v1.AssignedTask.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AssignedTask & skep.v1.AssignedTask.$Shape;
        }

        namespace AssignedTask {

            interface $Properties {

                task?: (skep.v1.Task.$Properties|null);

                specRevision?: (string|null);

                volumeOwnersJson?: (Uint8Array|null);

                checksEarly?: (boolean|null);

                followsOtherNode?: (boolean|null);

                isConfined?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AssignedTask.$Properties;
        }

        interface IAssignedSpec extends skep.v1.AssignedSpec.$Properties {
        }

        class AssignedSpec {

            constructor(properties?: skep.v1.AssignedSpec.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            specJson: Uint8Array;

            registryAuth: Uint8Array;

            serviceId: string;

            networks: skep.v1.NodeLocalNetwork.$Properties[];

            static encode(message: skep.v1.AssignedSpec.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.AssignedSpec & skep.v1.AssignedSpec.$Shape;
        }

        namespace AssignedSpec {

            interface $Properties {

                id?: (string|null);

                specJson?: (Uint8Array|null);

                registryAuth?: (Uint8Array|null);

                serviceId?: (string|null);

                networks?: (skep.v1.NodeLocalNetwork.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.AssignedSpec.$Properties;
        }

        interface INodeLocalNetwork extends skep.v1.NodeLocalNetwork.$Properties {
        }

        class NodeLocalNetwork {

            constructor(properties?: skep.v1.NodeLocalNetwork.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            specJson: Uint8Array;

            static encode(message: skep.v1.NodeLocalNetwork.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NodeLocalNetwork & skep.v1.NodeLocalNetwork.$Shape;
        }

        namespace NodeLocalNetwork {

            interface $Properties {

                id?: (string|null);

                specJson?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NodeLocalNetwork.$Properties;
        }

        interface IAssignments extends skep.v1.Assignments.$Properties {
        }

        class Assignments {

            constructor(properties?: skep.v1.Assignments.$Properties);

            $unknowns?: Uint8Array[];

            complete: boolean;

            appliesTo: string;

            resultsIn: string;

            specs: skep.v1.AssignedSpec.$Properties[];

            tasks: skep.v1.AssignedTask.$Properties[];

            removedTasks: string[];

            secrets: skep.v1.Secret.$Properties[];

            removedSecrets: string[];

            configs: skep.v1.Config.$Properties[];

            removedConfigs: string[];

            removedSpecs: string[];

            keepsUnknownTasks: boolean;

            static encode(message: skep.v1.Assignments.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Assignments & skep.v1.Assignments.$Shape;
        }

        namespace Assignments {

            interface $Properties {

                complete?: (boolean|null);

                appliesTo?: (string|null);

                resultsIn?: (string|null);

                specs?: (skep.v1.AssignedSpec.$Properties[]|null);

                tasks?: (skep.v1.AssignedTask.$Properties[]|null);

                removedTasks?: (string[]|null);

                secrets?: (skep.v1.Secret.$Properties[]|null);

                removedSecrets?: (string[]|null);

                configs?: (skep.v1.Config.$Properties[]|null);

                removedConfigs?: (string[]|null);

                removedSpecs?: (string[]|null);

                keepsUnknownTasks?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Assignments.$Properties;
        }

        interface INetworkState extends skep.v1.NetworkState.$Properties {
        }

        class NetworkState {

            constructor(properties?: skep.v1.NetworkState.$Properties);

            $unknowns?: Uint8Array[];

            complete: boolean;

            version: number;

            networks: skep.v1.OverlayNetwork.$Properties[];

            removedNetworks: string[];

            peers: skep.v1.NetworkPeer.$Properties[];

            removedPeers: string[];

            members: skep.v1.NetworkMember.$Properties[];

            removedMembers: string[];

            services: skep.v1.NetworkService.$Properties[];

            removedServices: string[];

            drainedTasks: string[];

            more: boolean;

            knownWireguardKey: Uint8Array;

            privatePorts?: (skep.v1.PrivatePorts.$Properties|null);

            static encode(message: skep.v1.NetworkState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NetworkState & skep.v1.NetworkState.$Shape;
        }

        namespace NetworkState {

            interface $Properties {

                complete?: (boolean|null);

                version?: (number|null);

                networks?: (skep.v1.OverlayNetwork.$Properties[]|null);

                removedNetworks?: (string[]|null);

                peers?: (skep.v1.NetworkPeer.$Properties[]|null);

                removedPeers?: (string[]|null);

                members?: (skep.v1.NetworkMember.$Properties[]|null);

                removedMembers?: (string[]|null);

                services?: (skep.v1.NetworkService.$Properties[]|null);

                removedServices?: (string[]|null);

                drainedTasks?: (string[]|null);

                more?: (boolean|null);

                knownWireguardKey?: (Uint8Array|null);

                privatePorts?: (skep.v1.PrivatePorts.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NetworkState.$Properties;
        }

        interface IPrivatePorts extends skep.v1.PrivatePorts.$Properties {
        }

        class PrivatePorts {

            constructor(properties?: skep.v1.PrivatePorts.$Properties);

            $unknowns?: Uint8Array[];

            ports: skep.v1.PortConfig.$Properties[];

            nodes: string[];

            static encode(message: skep.v1.PrivatePorts.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.PrivatePorts & skep.v1.PrivatePorts.$Shape;
        }

        namespace PrivatePorts {

            interface $Properties {

                ports?: (skep.v1.PortConfig.$Properties[]|null);

                nodes?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.PrivatePorts.$Properties;
        }

        interface INetworkAck extends skep.v1.NetworkAck.$Properties {
        }

        class NetworkAck {

            constructor(properties?: skep.v1.NetworkAck.$Properties);

            $unknowns?: Uint8Array[];

            version: number;

            heldTasks: string[];

            releasedTasks: string[];

            static encode(message: skep.v1.NetworkAck.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NetworkAck & skep.v1.NetworkAck.$Shape;
        }

        namespace NetworkAck {

            interface $Properties {

                version?: (number|null);

                heldTasks?: (string[]|null);

                releasedTasks?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NetworkAck.$Properties;
        }

        interface IOverlayNetwork extends skep.v1.OverlayNetwork.$Properties {
        }

        class OverlayNetwork {

            constructor(properties?: skep.v1.OverlayNetwork.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            name: string;

            vni: number;

            subnets: skep.v1.NetworkSubnet.$Properties[];

            internal: boolean;

            attachable: boolean;

            ingress: boolean;

            encrypted: boolean;

            options: { [k: string]: string };

            labels: { [k: string]: string };

            dataPathPort: number;

            furtherVnis: number[];

            closed: boolean;

            keepsPlainMtu: boolean;

            static encode(message: skep.v1.OverlayNetwork.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.OverlayNetwork & skep.v1.OverlayNetwork.$Shape;
        }

        namespace OverlayNetwork {

            interface $Properties {

                id?: (string|null);

                name?: (string|null);

                vni?: (number|null);

                subnets?: (skep.v1.NetworkSubnet.$Properties[]|null);

                internal?: (boolean|null);

                attachable?: (boolean|null);

                ingress?: (boolean|null);

                encrypted?: (boolean|null);

                options?: ({ [k: string]: string }|null);

                labels?: ({ [k: string]: string }|null);

                dataPathPort?: (number|null);

                furtherVnis?: (number[]|null);

                closed?: (boolean|null);

                keepsPlainMtu?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.OverlayNetwork.$Properties;
        }

        interface INetworkSubnet extends skep.v1.NetworkSubnet.$Properties {
        }

        class NetworkSubnet {

            constructor(properties?: skep.v1.NetworkSubnet.$Properties);

            $unknowns?: Uint8Array[];

            subnet: string;

            gateway: string;

            sharedGateway: string;

            static encode(message: skep.v1.NetworkSubnet.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NetworkSubnet & skep.v1.NetworkSubnet.$Shape;
        }

        namespace NetworkSubnet {

            interface $Properties {

                subnet?: (string|null);

                gateway?: (string|null);

                sharedGateway?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NetworkSubnet.$Properties;
        }

        interface INetworkPeer extends skep.v1.NetworkPeer.$Properties {
        }

        class NetworkPeer {

            constructor(properties?: skep.v1.NetworkPeer.$Properties);

            $unknowns?: Uint8Array[];

            nodeId: string;

            networkHost: string;

            addr: string;

            wireguardPublicKey: Uint8Array;

            gateways: skep.v1.NetworkAttachment.$Properties[];

            wireguardPort: number;

            wireguardNextPublicKey: Uint8Array;

            wireguardNextPort: number;

            edge: boolean;

            static encode(message: skep.v1.NetworkPeer.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NetworkPeer & skep.v1.NetworkPeer.$Shape;
        }

        namespace NetworkPeer {

            interface $Properties {

                nodeId?: (string|null);

                networkHost?: (string|null);

                addr?: (string|null);

                wireguardPublicKey?: (Uint8Array|null);

                gateways?: (skep.v1.NetworkAttachment.$Properties[]|null);

                wireguardPort?: (number|null);

                wireguardNextPublicKey?: (Uint8Array|null);

                wireguardNextPort?: (number|null);

                edge?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NetworkPeer.$Properties;
        }

        interface INetworkMember extends skep.v1.NetworkMember.$Properties {
        }

        class NetworkMember {

            constructor(properties?: skep.v1.NetworkMember.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            taskId: string;

            networkId: string;

            serviceId: string;

            nodeId: string;

            networkHost: string;

            addresses: string[];

            aliases: string[];

            taskName: string;

            ready: boolean;

            hostAddr: string;

            hostPorts: skep.v1.PortConfig.$Properties[];

            hostname: string;

            hostnameFromNode: boolean;

            containerId: string;

            leaving: boolean;

            routedPorts: number[];

            standby: boolean;

            nodeDown: boolean;

            overdue: boolean;

            standsIn: boolean;

            confinement?: (skep.v1.Confinement.$Properties|null);

            static encode(message: skep.v1.NetworkMember.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NetworkMember & skep.v1.NetworkMember.$Shape;
        }

        namespace NetworkMember {

            interface $Properties {

                id?: (string|null);

                taskId?: (string|null);

                networkId?: (string|null);

                serviceId?: (string|null);

                nodeId?: (string|null);

                networkHost?: (string|null);

                addresses?: (string[]|null);

                aliases?: (string[]|null);

                taskName?: (string|null);

                ready?: (boolean|null);

                hostAddr?: (string|null);

                hostPorts?: (skep.v1.PortConfig.$Properties[]|null);

                hostname?: (string|null);

                hostnameFromNode?: (boolean|null);

                containerId?: (string|null);

                leaving?: (boolean|null);

                routedPorts?: (number[]|null);

                standby?: (boolean|null);

                nodeDown?: (boolean|null);

                overdue?: (boolean|null);

                standsIn?: (boolean|null);

                confinement?: (skep.v1.Confinement.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NetworkMember.$Properties;
        }

        interface IConfinement extends skep.v1.Confinement.$Properties {
        }

        class Confinement {

            constructor(properties?: skep.v1.Confinement.$Properties);

            $unknowns?: Uint8Array[];

            previewId: string;

            openHosts: string[];

            static encode(message: skep.v1.Confinement.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.Confinement & skep.v1.Confinement.$Shape;
        }

        namespace Confinement {

            interface $Properties {

                previewId?: (string|null);

                openHosts?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.Confinement.$Properties;
        }

        interface INetworkService extends skep.v1.NetworkService.$Properties {
        }

        class NetworkService {

            constructor(properties?: skep.v1.NetworkService.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            name: string;

            virtualIps: skep.v1.VirtualIp.$Properties[];

            ports: skep.v1.PortConfig.$Properties[];

            aliases: skep.v1.ServiceAliases.$Properties[];

            labels: { [k: string]: string };

            networkIds: string[];

            boundPorts: skep.v1.BoundPorts.$Properties[];

            routedPorts: number[];

            stack: string;

            hostname: string;

            static encode(message: skep.v1.NetworkService.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.NetworkService & skep.v1.NetworkService.$Shape;
        }

        namespace NetworkService {

            interface $Properties {

                id?: (string|null);

                name?: (string|null);

                virtualIps?: (skep.v1.VirtualIp.$Properties[]|null);

                ports?: (skep.v1.PortConfig.$Properties[]|null);

                aliases?: (skep.v1.ServiceAliases.$Properties[]|null);

                labels?: ({ [k: string]: string }|null);

                networkIds?: (string[]|null);

                boundPorts?: (skep.v1.BoundPorts.$Properties[]|null);

                routedPorts?: (number[]|null);

                stack?: (string|null);

                hostname?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.NetworkService.$Properties;
        }

        interface IBoundPorts extends skep.v1.BoundPorts.$Properties {
        }

        class BoundPorts {

            constructor(properties?: skep.v1.BoundPorts.$Properties);

            $unknowns?: Uint8Array[];

            address: string;

            ports: skep.v1.PortConfig.$Properties[];

            static encode(message: skep.v1.BoundPorts.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.BoundPorts & skep.v1.BoundPorts.$Shape;
        }

        namespace BoundPorts {

            interface $Properties {

                address?: (string|null);

                ports?: (skep.v1.PortConfig.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.BoundPorts.$Properties;
        }

        interface IServiceAliases extends skep.v1.ServiceAliases.$Properties {
        }

        class ServiceAliases {

            constructor(properties?: skep.v1.ServiceAliases.$Properties);

            $unknowns?: Uint8Array[];

            networkId: string;

            names: string[];

            static encode(message: skep.v1.ServiceAliases.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ServiceAliases & skep.v1.ServiceAliases.$Shape;
        }

        namespace ServiceAliases {

            interface $Properties {

                networkId?: (string|null);

                names?: (string[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ServiceAliases.$Properties;
        }

        interface ILogSubscription extends skep.v1.LogSubscription.$Properties {
        }

        class LogSubscription {

            constructor(properties?: skep.v1.LogSubscription.$Properties);

            $unknowns?: Uint8Array[];

            id: string;

            close: boolean;

            taskIds: string[];

            options?: (skep.v1.LogOptions.$Properties|null);

            static encode(message: skep.v1.LogSubscription.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.LogSubscription & skep.v1.LogSubscription.$Shape;
        }

        namespace LogSubscription {

            interface $Properties {

                id?: (string|null);

                close?: (boolean|null);

                taskIds?: (string[]|null);

                options?: (skep.v1.LogOptions.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.LogSubscription.$Properties;
        }

        interface ILogOptions extends skep.v1.LogOptions.$Properties {
        }

        class LogOptions {

            constructor(properties?: skep.v1.LogOptions.$Properties);

            $unknowns?: Uint8Array[];

            stdout: boolean;

            stderr: boolean;

            follow: boolean;

            tail: number;

            sinceMs: number;

            untilMs: number;

            static encode(message: skep.v1.LogOptions.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.LogOptions & skep.v1.LogOptions.$Shape;
        }

        namespace LogOptions {

            interface $Properties {

                stdout?: (boolean|null);

                stderr?: (boolean|null);

                follow?: (boolean|null);

                tail?: (number|null);

                sinceMs?: (number|null);

                untilMs?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.LogOptions.$Properties;
        }

        interface ILogLine extends skep.v1.LogLine.$Properties {
        }

        class LogLine {

            constructor(properties?: skep.v1.LogLine.$Properties);

            $unknowns?: Uint8Array[];

            taskId: string;

            nodeId: string;

            timestampMs: number;

            timestampNanos: number;

            stream: number;

            data: Uint8Array;

            serviceId: string;

            attributes: string;

            static encode(message: skep.v1.LogLine.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.LogLine & skep.v1.LogLine.$Shape;
        }

        namespace LogLine {

            interface $Properties {

                taskId?: (string|null);

                nodeId?: (string|null);

                timestampMs?: (number|null);

                timestampNanos?: (number|null);

                stream?: (number|null);

                data?: (Uint8Array|null);

                serviceId?: (string|null);

                attributes?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.LogLine.$Properties;
        }

        interface IPublishLogsMessage extends skep.v1.PublishLogsMessage.$Properties {
        }

        class PublishLogsMessage {

            constructor(properties?: skep.v1.PublishLogsMessage.$Properties);

            $unknowns?: Uint8Array[];

            subscriptionId: string;

            lines: skep.v1.LogLine.$Properties[];

            error: string;

            done: boolean;

            static encode(message: skep.v1.PublishLogsMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.PublishLogsMessage & skep.v1.PublishLogsMessage.$Shape;
        }

        namespace PublishLogsMessage {

            interface $Properties {

                subscriptionId?: (string|null);

                lines?: (skep.v1.LogLine.$Properties[]|null);

                error?: (string|null);

                done?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.PublishLogsMessage.$Properties;
        }

        interface IPublishLogsResponse extends skep.v1.PublishLogsResponse.$Properties {
        }

        class PublishLogsResponse {

            constructor(properties?: skep.v1.PublishLogsResponse.$Properties);

            $unknowns?: Uint8Array[];

            static encode(message: skep.v1.PublishLogsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.PublishLogsResponse & skep.v1.PublishLogsResponse.$Shape;
        }

        namespace PublishLogsResponse {

            interface $Properties {

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.PublishLogsResponse.$Properties;
        }

        interface IReadLogsRequest extends skep.v1.ReadLogsRequest.$Properties {
        }

        class ReadLogsRequest {

            constructor(properties?: skep.v1.ReadLogsRequest.$Properties);

            $unknowns?: Uint8Array[];

            serviceIds: string[];

            taskIds: string[];

            options?: (skep.v1.LogOptions.$Properties|null);

            static encode(message: skep.v1.ReadLogsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ReadLogsRequest & skep.v1.ReadLogsRequest.$Shape;
        }

        namespace ReadLogsRequest {

            interface $Properties {

                serviceIds?: (string[]|null);

                taskIds?: (string[]|null);

                options?: (skep.v1.LogOptions.$Properties|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ReadLogsRequest.$Properties;
        }

        interface IReadLogsMessage extends skep.v1.ReadLogsMessage.$Properties {
        }

        class ReadLogsMessage {

            constructor(properties?: skep.v1.ReadLogsMessage.$Properties);

            $unknowns?: Uint8Array[];

            lines: skep.v1.LogLine.$Properties[];

            warning: string;

            static encode(message: skep.v1.ReadLogsMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ReadLogsMessage & skep.v1.ReadLogsMessage.$Shape;
        }

        namespace ReadLogsMessage {

            interface $Properties {

                lines?: (skep.v1.LogLine.$Properties[]|null);

                warning?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ReadLogsMessage.$Properties;
        }

        enum EntryType {

            ENTRY_NORMAL = 0,

            ENTRY_CONF_CHANGE = 1,

            ENTRY_CONF_CHANGE_V2 = 2
        }

        interface IRaftEntry extends skep.v1.RaftEntry.$Properties {
        }

        class RaftEntry {

            constructor(properties?: skep.v1.RaftEntry.$Properties);

            $unknowns?: Uint8Array[];

            term: number;

            index: number;

            type: skep.v1.EntryType;

            data: Uint8Array;

            static encode(message: skep.v1.RaftEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftEntry & skep.v1.RaftEntry.$Shape;
        }

        namespace RaftEntry {

            interface $Properties {

                term?: (number|null);

                index?: (number|null);

                type?: (skep.v1.EntryType|null);

                data?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftEntry.$Properties;
        }

        interface IRaftConfState extends skep.v1.RaftConfState.$Properties {
        }

        class RaftConfState {

            constructor(properties?: skep.v1.RaftConfState.$Properties);

            $unknowns?: Uint8Array[];

            voters: number[];

            learners: number[];

            votersOutgoing: number[];

            learnersNext: number[];

            autoLeave: boolean;

            static encode(message: skep.v1.RaftConfState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftConfState & skep.v1.RaftConfState.$Shape;
        }

        namespace RaftConfState {

            interface $Properties {

                voters?: (number[]|null);

                learners?: (number[]|null);

                votersOutgoing?: (number[]|null);

                learnersNext?: (number[]|null);

                autoLeave?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftConfState.$Properties;
        }

        interface IRaftSnapshotMeta extends skep.v1.RaftSnapshotMeta.$Properties {
        }

        class RaftSnapshotMeta {

            constructor(properties?: skep.v1.RaftSnapshotMeta.$Properties);

            $unknowns?: Uint8Array[];

            confState?: (skep.v1.RaftConfState.$Properties|null);

            index: number;

            term: number;

            static encode(message: skep.v1.RaftSnapshotMeta.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftSnapshotMeta & skep.v1.RaftSnapshotMeta.$Shape;
        }

        namespace RaftSnapshotMeta {

            interface $Properties {

                confState?: (skep.v1.RaftConfState.$Properties|null);

                index?: (number|null);

                term?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftSnapshotMeta.$Properties;
        }

        interface IRaftSnapshot extends skep.v1.RaftSnapshot.$Properties {
        }

        class RaftSnapshot {

            constructor(properties?: skep.v1.RaftSnapshot.$Properties);

            $unknowns?: Uint8Array[];

            meta?: (skep.v1.RaftSnapshotMeta.$Properties|null);

            data: Uint8Array;

            static encode(message: skep.v1.RaftSnapshot.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftSnapshot & skep.v1.RaftSnapshot.$Shape;
        }

        namespace RaftSnapshot {

            interface $Properties {

                meta?: (skep.v1.RaftSnapshotMeta.$Properties|null);

                data?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftSnapshot.$Properties;
        }

        interface IRaftHardState extends skep.v1.RaftHardState.$Properties {
        }

        class RaftHardState {

            constructor(properties?: skep.v1.RaftHardState.$Properties);

            $unknowns?: Uint8Array[];

            term: number;

            vote: number;

            commit: number;

            static encode(message: skep.v1.RaftHardState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftHardState & skep.v1.RaftHardState.$Shape;
        }

        namespace RaftHardState {

            interface $Properties {

                term?: (number|null);

                vote?: (number|null);

                commit?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftHardState.$Properties;
        }

        interface IRaftMessage extends skep.v1.RaftMessage.$Properties {
        }

        class RaftMessage {

            constructor(properties?: skep.v1.RaftMessage.$Properties);

            $unknowns?: Uint8Array[];

            type: number;

            to: number;

            from: number;

            term: number;

            logTerm: number;

            index: number;

            entries: skep.v1.RaftEntry.$Properties[];

            commit: number;

            snapshot?: (skep.v1.RaftSnapshot.$Properties|null);

            reject: boolean;

            rejectHint: number;

            context: Uint8Array;

            vote: number;

            static encode(message: skep.v1.RaftMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftMessage & skep.v1.RaftMessage.$Shape;
        }

        namespace RaftMessage {

            interface $Properties {

                type?: (number|null);

                to?: (number|null);

                from?: (number|null);

                term?: (number|null);

                logTerm?: (number|null);

                index?: (number|null);

                entries?: (skep.v1.RaftEntry.$Properties[]|null);

                commit?: (number|null);

                snapshot?: (skep.v1.RaftSnapshot.$Properties|null);

                reject?: (boolean|null);

                rejectHint?: (number|null);

                context?: (Uint8Array|null);

                vote?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftMessage.$Properties;
        }

        interface IRaftConfChangeSingle extends skep.v1.RaftConfChangeSingle.$Properties {
        }

        class RaftConfChangeSingle {

            constructor(properties?: skep.v1.RaftConfChangeSingle.$Properties);

            $unknowns?: Uint8Array[];

            type: number;

            nodeId: number;

            static encode(message: skep.v1.RaftConfChangeSingle.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftConfChangeSingle & skep.v1.RaftConfChangeSingle.$Shape;
        }

        namespace RaftConfChangeSingle {

            interface $Properties {

                type?: (number|null);

                nodeId?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftConfChangeSingle.$Properties;
        }

        interface IRaftConfChange extends skep.v1.RaftConfChange.$Properties {
        }

        class RaftConfChange {

            constructor(properties?: skep.v1.RaftConfChange.$Properties);

            $unknowns?: Uint8Array[];

            transition: number;

            changes: skep.v1.RaftConfChangeSingle.$Properties[];

            context: Uint8Array;

            static encode(message: skep.v1.RaftConfChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftConfChange & skep.v1.RaftConfChange.$Shape;
        }

        namespace RaftConfChange {

            interface $Properties {

                transition?: (number|null);

                changes?: (skep.v1.RaftConfChangeSingle.$Properties[]|null);

                context?: (Uint8Array|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftConfChange.$Properties;
        }

        interface IRaftMember extends skep.v1.RaftMember.$Properties {
        }

        class RaftMember {

            constructor(properties?: skep.v1.RaftMember.$Properties);

            $unknowns?: Uint8Array[];

            raftId: number;

            nodeId: string;

            addr: string;

            raftPort: number;

            static encode(message: skep.v1.RaftMember.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftMember & skep.v1.RaftMember.$Shape;
        }

        namespace RaftMember {

            interface $Properties {

                raftId?: (number|null);

                nodeId?: (string|null);

                addr?: (string|null);

                raftPort?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftMember.$Properties;
        }

        interface IRaftFrame extends skep.v1.RaftFrame.$Properties {
        }

        class RaftFrame {

            constructor(properties?: skep.v1.RaftFrame.$Properties);

            $unknowns?: Uint8Array[];

            hello?: (skep.v1.RaftHello.$Properties|null);

            batch?: (skep.v1.RaftMessageBatch.$Properties|null);

            chunk?: (skep.v1.RaftSnapshotChunk.$Properties|null);

            members?: (skep.v1.RaftMembers.$Properties|null);

            frame?: ("hello"|"batch"|"chunk"|"members");

            static encode(message: skep.v1.RaftFrame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftFrame & skep.v1.RaftFrame.$Shape;
        }

        namespace RaftFrame {

            interface $Properties {

                hello?: (skep.v1.RaftHello.$Properties|null);

                batch?: (skep.v1.RaftMessageBatch.$Properties|null);

                chunk?: (skep.v1.RaftSnapshotChunk.$Properties|null);

                members?: (skep.v1.RaftMembers.$Properties|null);

                frame?: ("hello"|"batch"|"chunk"|"members");

                $unknowns?: Uint8Array[];
            }

            type $Shape = {
              hello?: skep.v1.RaftHello.$Shape|null;
              batch?: skep.v1.RaftMessageBatch.$Shape|null;
              chunk?: skep.v1.RaftSnapshotChunk.$Shape|null;
              members?: skep.v1.RaftMembers.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ frame?: undefined; hello?: null; batch?: null; chunk?: null; members?: null }|{ frame?: "hello"; hello: skep.v1.RaftHello.$Shape; batch?: null; chunk?: null; members?: null }|{ frame?: "batch"; hello?: null; batch: skep.v1.RaftMessageBatch.$Shape; chunk?: null; members?: null }|{ frame?: "chunk"; hello?: null; batch?: null; chunk: skep.v1.RaftSnapshotChunk.$Shape; members?: null }|{ frame?: "members"; hello?: null; batch?: null; chunk?: null; members: skep.v1.RaftMembers.$Shape })
            );
        }

        interface IRaftHello extends skep.v1.RaftHello.$Properties {
        }

        class RaftHello {

            constructor(properties?: skep.v1.RaftHello.$Properties);

            $unknowns?: Uint8Array[];

            protocolVersion: number;

            clusterId: string;

            from?: (skep.v1.RaftMember.$Properties|null);

            toRaftId: number;

            static encode(message: skep.v1.RaftHello.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftHello & skep.v1.RaftHello.$Shape;
        }

        namespace RaftHello {

            interface $Properties {

                protocolVersion?: (number|null);

                clusterId?: (string|null);

                from?: (skep.v1.RaftMember.$Properties|null);

                toRaftId?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftHello.$Properties;
        }

        interface IRaftMembers extends skep.v1.RaftMembers.$Properties {
        }

        class RaftMembers {

            constructor(properties?: skep.v1.RaftMembers.$Properties);

            $unknowns?: Uint8Array[];

            members: skep.v1.RaftMember.$Properties[];

            static encode(message: skep.v1.RaftMembers.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftMembers & skep.v1.RaftMembers.$Shape;
        }

        namespace RaftMembers {

            interface $Properties {

                members?: (skep.v1.RaftMember.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftMembers.$Properties;
        }

        interface IRaftMessageBatch extends skep.v1.RaftMessageBatch.$Properties {
        }

        class RaftMessageBatch {

            constructor(properties?: skep.v1.RaftMessageBatch.$Properties);

            $unknowns?: Uint8Array[];

            messages: skep.v1.RaftMessage.$Properties[];

            static encode(message: skep.v1.RaftMessageBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftMessageBatch & skep.v1.RaftMessageBatch.$Shape;
        }

        namespace RaftMessageBatch {

            interface $Properties {

                messages?: (skep.v1.RaftMessage.$Properties[]|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftMessageBatch.$Properties;
        }

        interface IRaftSnapshotChunk extends skep.v1.RaftSnapshotChunk.$Properties {
        }

        class RaftSnapshotChunk {

            constructor(properties?: skep.v1.RaftSnapshotChunk.$Properties);

            $unknowns?: Uint8Array[];

            message?: (skep.v1.RaftMessage.$Properties|null);

            data: Uint8Array;

            last: boolean;

            static encode(message: skep.v1.RaftSnapshotChunk.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftSnapshotChunk & skep.v1.RaftSnapshotChunk.$Shape;
        }

        namespace RaftSnapshotChunk {

            interface $Properties {

                message?: (skep.v1.RaftMessage.$Properties|null);

                data?: (Uint8Array|null);

                last?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftSnapshotChunk.$Properties;
        }

        interface IRaftJoinRequest extends skep.v1.RaftJoinRequest.$Properties {
        }

        class RaftJoinRequest {

            constructor(properties?: skep.v1.RaftJoinRequest.$Properties);

            $unknowns?: Uint8Array[];

            protocolVersion: number;

            addr: string;

            raftId: number;

            raftPort: number;

            static encode(message: skep.v1.RaftJoinRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftJoinRequest & skep.v1.RaftJoinRequest.$Shape;
        }

        namespace RaftJoinRequest {

            interface $Properties {

                protocolVersion?: (number|null);

                addr?: (string|null);

                raftId?: (number|null);

                raftPort?: (number|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftJoinRequest.$Properties;
        }

        interface IRaftJoinResponse extends skep.v1.RaftJoinResponse.$Properties {
        }

        class RaftJoinResponse {

            constructor(properties?: skep.v1.RaftJoinResponse.$Properties);

            $unknowns?: Uint8Array[];

            raftId: number;

            members: skep.v1.RaftMember.$Properties[];

            clusterId: string;

            static encode(message: skep.v1.RaftJoinResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.RaftJoinResponse & skep.v1.RaftJoinResponse.$Shape;
        }

        namespace RaftJoinResponse {

            interface $Properties {

                raftId?: (number|null);

                members?: (skep.v1.RaftMember.$Properties[]|null);

                clusterId?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.RaftJoinResponse.$Properties;
        }

        interface ISuccessionNote extends skep.v1.SuccessionNote.$Properties {
        }

        class SuccessionNote {

            constructor(properties?: skep.v1.SuccessionNote.$Properties);

            $unknowns?: Uint8Array[];

            claimJson: Uint8Array;

            signature: Uint8Array;

            hadQuorum: string;

            static encode(message: skep.v1.SuccessionNote.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.SuccessionNote & skep.v1.SuccessionNote.$Shape;
        }

        namespace SuccessionNote {

            interface $Properties {

                claimJson?: (Uint8Array|null);

                signature?: (Uint8Array|null);

                hadQuorum?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.SuccessionNote.$Properties;
        }

        interface IReadApiRequest extends skep.v1.ReadApiRequest.$Properties {
        }

        class ReadApiRequest {

            constructor(properties?: skep.v1.ReadApiRequest.$Properties);

            $unknowns?: Uint8Array[];

            target: string;

            static encode(message: skep.v1.ReadApiRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ReadApiRequest & skep.v1.ReadApiRequest.$Shape;
        }

        namespace ReadApiRequest {

            interface $Properties {

                target?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ReadApiRequest.$Properties;
        }

        interface IReadApiChunk extends skep.v1.ReadApiChunk.$Properties {
        }

        class ReadApiChunk {

            constructor(properties?: skep.v1.ReadApiChunk.$Properties);

            $unknowns?: Uint8Array[];

            data: Uint8Array;

            end: boolean;

            static encode(message: skep.v1.ReadApiChunk.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ReadApiChunk & skep.v1.ReadApiChunk.$Shape;
        }

        namespace ReadApiChunk {

            interface $Properties {

                data?: (Uint8Array|null);

                end?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ReadApiChunk.$Properties;
        }

        interface IConnectRequest extends skep.v1.ConnectRequest.$Properties {
        }

        class ConnectRequest {

            constructor(properties?: skep.v1.ConnectRequest.$Properties);

            $unknowns?: Uint8Array[];

            streamId: string;

            images: boolean;

            transferId: string;

            static encode(message: skep.v1.ConnectRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ConnectRequest & skep.v1.ConnectRequest.$Shape;
        }

        namespace ConnectRequest {

            interface $Properties {

                streamId?: (string|null);

                images?: (boolean|null);

                transferId?: (string|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ConnectRequest.$Properties;
        }

        interface IConnectStep extends skep.v1.ConnectStep.$Properties {
        }

        class ConnectStep {

            constructor(properties?: skep.v1.ConnectStep.$Properties);

            $unknowns?: Uint8Array[];

            ticket: Uint8Array;

            key: string;

            isClient: boolean;

            static encode(message: skep.v1.ConnectStep.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.ConnectStep & skep.v1.ConnectStep.$Shape;
        }

        namespace ConnectStep {

            interface $Properties {

                ticket?: (Uint8Array|null);

                key?: (string|null);

                isClient?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.ConnectStep.$Properties;
        }

        interface ITaskStreamChunk extends skep.v1.TaskStreamChunk.$Properties {
        }

        class TaskStreamChunk {

            constructor(properties?: skep.v1.TaskStreamChunk.$Properties);

            $unknowns?: Uint8Array[];

            streamId: string;

            data: Uint8Array;

            images: boolean;

            transferId: string;

            end: boolean;

            static encode(message: skep.v1.TaskStreamChunk.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): skep.v1.TaskStreamChunk & skep.v1.TaskStreamChunk.$Shape;
        }

        namespace TaskStreamChunk {

            interface $Properties {

                streamId?: (string|null);

                data?: (Uint8Array|null);

                images?: (boolean|null);

                transferId?: (string|null);

                end?: (boolean|null);

                $unknowns?: Uint8Array[];
            }

            type $Shape = skep.v1.TaskStreamChunk.$Properties;
        }
    }
}
